using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Mvcc.OldData;

/// <summary>
/// Finds and rewrites log entries that an etcd would apply differently. netcd 0.1.0 proposed a client's own bytes. In those, a
/// <c>range_end</c> that is present but empty means one key to every netcd, and all keys from there on to an etcd.
/// </summary>
public static class AmbiguousEntry
{
    private enum Part
    {
        Other,
        Txn,
        Operation,
        Compare,
        Range,
        DeleteRange,
    }

    /// <summary>Returns the entry's data in the canonical encoding, or null if all members read it alike. Never throws.</summary>
    public static ReadOnlyMemory<byte>? Rewrite(ReadOnlyMemory<byte> data)
    {
        try
        {
            var (kind, body, header) = EntryEnvelope.Decode(data);
            return kind is EntryKind.Txn or EntryKind.DeleteRange
                && IsAmbiguous(kind == EntryKind.Txn ? Part.Txn : Part.DeleteRange, body.Span, depth: 0)
                && V3CommandCodec.DecodeBody(kind, body) is V3Command.Keys keys
                    ? V3CommandCodec.Encode(keys.Request, header)
                    : default(ReadOnlyMemory<byte>?);
        }
        catch (WireFormatException)
        {
            return null; // The applier reports it.
        }
    }

    /// <summary>Scans without decoding, since every replicated entry passes here.</summary>
    private static bool IsAmbiguous(Part part, ReadOnlySpan<byte> message, int depth)
    {
        if (depth > 2 * (MvccRequestCodec.TxnDepthMax + 1))
        {
            return false; // Malformed.
        }

        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            var nested = NestedPart(part, reader.Field);
            if (nested != Part.Other)
            {
                if (IsAmbiguous(nested, reader.Bytes(), depth + 1))
                {
                    return true;
                }
            }
            else if ((part, reader.Field) is (Part.Range or Part.DeleteRange, 2) or (Part.Compare, 64))
            {
                if (reader.Bytes().IsEmpty)
                {
                    return true;
                }
            }
            else if ((part, reader.Field) is (Part.Range, 7) && reader.WireType != 0)
            {
                return true; // netcd skips it, and etcd panics.
            }
            else
            {
                reader.Skip();
            }
        }

        return false;
    }

    private static Part NestedPart(Part part, int field) => (part, field) switch
    {
        (Part.Txn, 1) => Part.Compare,
        (Part.Txn, 2 or 3) => Part.Operation,
        (Part.Operation, 1) => Part.Range,
        (Part.Operation, 3) => Part.DeleteRange,
        (Part.Operation, 4) => Part.Txn,
        _ => Part.Other,
    };
}
