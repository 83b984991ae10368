using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Wire;

namespace Netcd.Disk.Salvage;

/// <summary>Reports what a log entry with a wrong checksum seems to have been. It shows no value.</summary>
internal static class DamagedEntry
{
    private const int V2PathField = 3;
    private const int V3KeyField = 1;

    /// <summary>Returns a noun, such as <c>a v3 Put of the key "a"</c>; null if the bytes do not show what the entry was.</summary>
    public static string? Describe(IFile segment, long offset)
    {
        var frame = new FrameScanner(segment, offset, segment.Length);
        if (!frame.Next() || frame.Offset != offset || frame.Record is not { Type: RecordType.Entry } record)
        {
            return null;
        }

        try
        {
            var bytes = TolerantFile.ReadPart(segment, offset + FrameHeader.Bytes, record.Bytes);
            var entry = EntryCodec.Decode(bytes.AsSpan(record.DataStart));
            if (entry.Type != EntryType.Normal)
            {
                return "a change of the members";
            }

            var (kind, body, _) = EntryEnvelope.Decode(entry.Data);
            return kind switch
            {
                EntryKind.V2 => Find(body.Span, V2PathField) is [(byte)'/', (byte)'1', .. var key]
                    ? $"a v2 request for the key {Damage.Quote(key)}"
                    : "a v2 request",
                EntryKind.Put or EntryKind.DeleteRange => $"a v3 {kind} of the key {Damage.Quote(Find(body.Span, V3KeyField))}",
                _ => kind != EntryKind.None && Enum.IsDefined(kind) ? $"a v3 {kind}" : null,
            };
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    private static byte[] Find(ReadOnlySpan<byte> request, int field)
    {
        for (var reader = new ProtoReader(request); reader.Next(); reader.Skip())
        {
            if (reader.Field == field)
            {
                return reader.Bytes().ToArray();
            }
        }

        return [];
    }
}
