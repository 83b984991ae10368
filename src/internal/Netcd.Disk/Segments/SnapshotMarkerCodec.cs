using System.Buffers;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Wire;

namespace Netcd.Disk.Segments;

/// <summary>Encodes and decodes a snapshot marker (walpb.Snapshot).</summary>
internal static class SnapshotMarkerCodec
{
    public static void Encode(IBufferWriter<byte> output, EntryId id, SnapshotMetadata? members = null)
    {
        var writer = new ProtoWriter(output);
        writer.Varint(1, id.Index);
        writer.Varint(2, id.Term);
        if (members is not null)
        {
            writer.Bytes(3, SnapshotMetadataCodec.EncodeConfState(members, Dialect.Etcd34));
        }
    }

    public static EntryId Decode(ReadOnlySpan<byte> input)
    {
        var reader = new ProtoReader(input);
        ulong index = 0, term = 0;
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    index = reader.Varint();
                    break;
                case 2:
                    term = reader.Varint();
                    break;
                case 3:
                    // The ConfState, which etcd 3.5 adds. A varint here would be a HardState field, so the record type is corrupt.
                    reader.Bytes();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new EntryId(term, index);
    }

    /// <summary>Returns whether a marker has the members, as from cluster version 3.5 on.</summary>
    public static bool HasMembers(ReadOnlySpan<byte> input)
    {
        var reader = new ProtoReader(input);
        while (reader.Next())
        {
            if (reader.Field == 3)
            {
                return true;
            }

            reader.Skip();
        }

        return false;
    }
}
