using System.Buffers.Binary;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.RandomRuns;

/// <summary>
/// Checks that reads are linearizable: a read index must be at least the highest index committed on any member when the read was
/// requested (thesis §6.4).
/// </summary>
internal sealed class ReadChecks(SafetyChecks checks)
{
    private readonly List<ulong> _commitIndexAtRequest = [];
    private readonly Dictionary<MemberId, int> _seen = [];

    public int ServedCount => _seen.Values.Sum();

    public void RequestRead(RaftNode node)
    {
        var context = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(context, _commitIndexAtRequest.Count);
        _commitIndexAtRequest.Add(checks.CommitIndex);
        node.ReadIndex(context);
    }

    public void Check(RaftMember member)
    {
        for (var i = _seen.GetValueOrDefault(member.Id); i < member.Reads.Count; i++)
        {
            var read = member.Reads[i];
            var minIndex = _commitIndexAtRequest[BinaryPrimitives.ReadInt32LittleEndian(read.Context.Span)];
            Assert.True(read.Index >= minIndex, $"{member.Id} may read at {read.Index}, but {minIndex} was committed");
        }

        _seen[member.Id] = member.Reads.Count;
    }
}
