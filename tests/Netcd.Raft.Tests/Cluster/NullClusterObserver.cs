using Netcd.Raft.Log;

namespace Netcd.Raft.Tests.Cluster;

/// <summary>Checks nothing. For a member whose peers the test simulates, so that they have no disks to inspect.</summary>
internal sealed class NullClusterObserver : IClusterObserver
{
    public void Called(RaftMember member)
    {
    }

    public void Saved(RaftMember member, IReadOnlyList<Entry> entries)
    {
    }

    public void Applied(RaftMember member)
    {
    }

    public void Started(RaftMember member)
    {
    }
}
