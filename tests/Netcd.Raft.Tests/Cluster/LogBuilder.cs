using System.Buffers;
using System.Collections.Immutable;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;

namespace Netcd.Raft.Tests.Cluster;

/// <summary>Builds logs as the Raft paper draws them: the entries' terms, starting at index 1.</summary>
internal static class LogBuilder
{
    public static ImmutableArray<Entry> OfTerms(params ulong[] terms) =>
        [.. terms.Select((term, position) => Normal(term, (ulong)position + 1, []))];

    public static Entry Normal(ulong term, ulong index, byte[] data) =>
        new() { Type = EntryType.Normal, Id = new EntryId(term, index), Data = data };

    /// <summary>Returns the bootstrap entries: one AddMember per member, all in term 1.</summary>
    public static IReadOnlyList<Entry> BootstrapEntries(IReadOnlyList<MemberId> members) =>
    [
        .. members.Select((member, position) => new Entry
        {
            Type = EntryType.ConfChange,
            Id = new EntryId(1, (ulong)position + 1),
            Data = ChangeOf(ConfChangeType.AddMember, member),
        }),
    ];

    public static ReadOnlyMemory<byte> ChangeOf(ConfChangeType type, MemberId member)
    {
        var data = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(data, new ConfChange { Type = type, Member = member });
        return data.WrittenMemory;
    }
}
