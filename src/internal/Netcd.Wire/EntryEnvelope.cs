using System.Buffers;

namespace Netcd.Wire;

/// <summary>The data of a normal log entry: etcd's InternalRaftRequest, or a bare v2 request.</summary>
/// <param name="Kind">The kind of request.</param>
/// <param name="Body">The encoded request, as a slice of the entry. It is not validated.</param>
/// <param name="Header">Identifies the request and its user.</param>
public readonly record struct EntryEnvelope(EntryKind Kind, ReadOnlyMemory<byte> Body, EntryHeader Header)
{
    private const int IdField = 1;
    private const int HeaderField = 100;

    /// <summary>The first byte of a wrapped v2 request: the tag of its ID, which etcd always writes.</summary>
    private const byte IdTag = IdField << 3;

    /// <summary>Room for what <see cref="ProtoWriter"/> reserves per field, so that the buffer never grows.</summary>
    private const int FramingBytesMax = 6 * ProtoWriter.VarintBytesMax;

    /// <summary>Splits an entry without copying it. Skips an unknown field unless the entry has no known request.</summary>
    /// <exception cref="WireFormatException">The envelope or its header is malformed.</exception>
    public static EntryEnvelope Decode(ReadOnlyMemory<byte> data)
    {
        var (kind, body, header, outerId) = (EntryKind.None, ReadOnlyMemory<byte>.Empty, default(EntryHeader), 0UL);
        var reader = new ProtoReader(data.Span);
        while (reader.Next())
        {
            var field = (EntryKind)reader.Field;
            if (reader.Field == IdField)
            {
                outerId = reader.Varint();
            }
            else if (reader.Field == HeaderField)
            {
                header = EntryHeader.Decode(data[reader.BytesRange()]);
            }
            else if (field == EntryKind.V2)
            {
                return DecodeV2(data, data[reader.BytesRange()], outerId); // The remaining fields of a bare request mean other things.
            }
            else if (field is >= EntryKind.Range and <= EntryKind.LeaseCheckpoint || Enum.IsDefined(field))
            {
                (kind, body) = (field, data[reader.BytesRange()]);
            }
            else
            {
                kind = kind == EntryKind.None ? field : kind;
                reader.Skip();
            }
        }

        return new EntryEnvelope(kind, body, outerId == 0 ? header : header with { RequestId = outerId }); // etcd prefers the outer ID.
    }

    /// <summary>Encodes a v3 request, with its fields in etcd's order. v2 requests are proposed bare.</summary>
    public static ReadOnlyMemory<byte> Encode(EntryKind kind, ReadOnlySpan<byte> body, EntryHeader header)
    {
        var data = Allocate(kind, body.Length, header, out var gap);
        body.CopyTo(gap);
        return data;
    }

    /// <summary>Encodes the envelope of a v3 request. The caller writes the request into <paramref name="body"/>.</summary>
    public static ReadOnlyMemory<byte> Allocate(EntryKind kind, int bodyBytes, EntryHeader header, out Span<byte> body)
    {
        var data = new ArrayBufferWriter<byte>(bodyBytes + header.EncodedBytes + FramingBytesMax);
        var writer = new ProtoWriter(data);
        if ((int)kind > HeaderField)
        {
            WriteHeader(writer, header);
        }

        writer.BytesHeader((int)kind, bodyBytes);
        body = data.GetSpan(bodyBytes)[..bodyBytes];
        data.Advance(bodyBytes);
        if ((int)kind < HeaderField)
        {
            WriteHeader(writer, header);
        }

        return data.WrittenMemory;
    }

    private static void WriteHeader(ProtoWriter writer, EntryHeader header)
    {
        writer.BytesHeader(HeaderField, header.EncodedBytes);
        header.Encode(writer);
    }

    /// <summary>Field 2 is the method name of a bare request, or a wrapped request. No method name starts like a request.</summary>
    private static EntryEnvelope DecodeV2(ReadOnlyMemory<byte> data, ReadOnlyMemory<byte> field2, ulong outerId)
    {
        if (field2.Span is not [IdTag, ..])
        {
            return new EntryEnvelope(EntryKind.V2, data, new EntryHeader(outerId));
        }

        var wrapped = new ProtoReader(field2.Span);
        wrapped.Next();
        return new EntryEnvelope(EntryKind.V2, field2, new EntryHeader(wrapped.Varint()));
    }
}
