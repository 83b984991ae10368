using System.Buffers;
using Netcd.Store.V2;
using Netcd.Wire;

namespace Netcd.Server.Entries;

/// <summary>Encodes and decodes a v2 command as etcd does in a log entry (etcdserverpb.Request).</summary>
public static class V2CommandCodec
{
    public static byte[] Encode(V2Command command)
    {
        var output = new ArrayBufferWriter<byte>(96 + command.Path.Span.Length + command.Value.Length);
        var writer = new ProtoWriter(output);
        writer.Varint(1, command.RequestId);
        writer.Bytes(2, NameOf(command.Method));
        writer.Bytes(3, command.Method == V2Method.Sync ? default : command.Path.Span);
        writer.Bytes(4, command.Value);
        writer.Bool(5, command.Directory);
        writer.Bytes(6, command.PrevValue);
        writer.Varint(7, command.PrevIndex);
        if (command.PrevExist is { } prevExist)
        {
            writer.Bool(8, prevExist);
        }

        writer.Varint(9, (ulong)command.ExpirationNs);
        writer.Bool(10, value: false); // Wait and Since (11): watches never go through the log.
        writer.Varint(11, value: 0);
        writer.Bool(12, command.Recursive);
        writer.Bool(13, command.Sorted);
        writer.Bool(14, command.Method == V2Method.QuorumGet);
        writer.Varint(15, (ulong)command.TimeNs);
        writer.Bool(16, value: false); // Stream, also only for watches.
        if (command.Refresh is { } refresh)
        {
            writer.Bool(17, refresh);
        }

        return output.WrittenSpan.ToArray();
    }

    /// <summary>Decodes an entry. Returns null if it has no v2 command.</summary>
    /// <exception cref="WireFormatException">The envelope or the request is malformed.</exception>
    public static V2Command? Decode(ReadOnlyMemory<byte> data) => Decode(EntryEnvelope.Decode(data));

    /// <summary>Decodes the body of an entry. Returns null if it has no v2 command.</summary>
    /// <exception cref="WireFormatException">The request is malformed.</exception>
    public static V2Command? Decode(EntryEnvelope entry) => entry.Kind == EntryKind.V2 ? DecodeBody(entry.Body.Span) : null;

    private static V2Command DecodeBody(ReadOnlySpan<byte> data)
    {
        var reader = new ProtoReader(data);
        var path = KeyPath.Root;
        byte[] value = [], prevValue = [];
        var method = V2Method.Unknown;
        ulong requestId = 0, prevIndex = 0;
        long expirationNs = 0, timeNs = 0;
        bool directory = false, recursive = false, sorted = false;
        bool? prevExist = null, refresh = null;
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    requestId = reader.Varint();
                    break;
                case 2:
                    method = ParseMethod(reader.Bytes());
                    break;
                case 3:
                    path = KeyPath.Parse(reader.Bytes());
                    break;
                case 4:
                    value = reader.Bytes().ToArray();
                    break;
                case 5:
                    directory = reader.Bool();
                    break;
                case 6:
                    prevValue = reader.Bytes().ToArray();
                    break;
                case 7:
                    prevIndex = reader.Varint();
                    break;
                case 8:
                    prevExist = reader.Bool();
                    break;
                case 9:
                    expirationNs = (long)reader.Varint();
                    break;
                case 12:
                    recursive = reader.Bool();
                    break;
                case 13:
                    sorted = reader.Bool();
                    break;
                case 15:
                    timeNs = (long)reader.Varint();
                    break;
                case 17:
                    refresh = reader.Bool();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new V2Command
        {
            RequestId = requestId,
            Method = method,
            Path = path,
            Value = value,
            Directory = directory,
            PrevValue = prevValue,
            PrevIndex = prevIndex,
            PrevExist = prevExist,
            ExpirationNs = expirationNs,
            Recursive = recursive,
            Sorted = sorted,
            TimeNs = timeNs,
            Refresh = refresh,
        };
    }

    private static ReadOnlySpan<byte> NameOf(V2Method method) => method switch
    {
        V2Method.Put => "PUT"u8,
        V2Method.Post => "POST"u8,
        V2Method.Delete => "DELETE"u8,
        V2Method.QuorumGet => "QGET"u8,
        V2Method.Sync => "SYNC"u8,
        _ => throw new ArgumentOutOfRangeException(nameof(method), method, "An unknown method is never proposed."),
    };

    private static V2Method ParseMethod(ReadOnlySpan<byte> name) =>
        name.SequenceEqual("PUT"u8) ? V2Method.Put
        : name.SequenceEqual("POST"u8) ? V2Method.Post
        : name.SequenceEqual("DELETE"u8) ? V2Method.Delete
        : name.SequenceEqual("QGET"u8) ? V2Method.QuorumGet
        : name.SequenceEqual("SYNC"u8) ? V2Method.Sync
        : V2Method.Unknown;
}
