using Netcd.Raft;

namespace Netcd.Server.Leadership;

/// <summary>Tracks when the current leader was first seen. The driver thread writes; any thread reads.</summary>
internal sealed class LeaderTenureTracker(TimeProvider time)
{
    private volatile Tenure _current = new(MemberId.None, time.GetUtcNow(), time.GetTimestamp());

    public Tenure Current => _current;

    /// <summary>
    /// Records the current leader and returns true if it changed. As in etcd, a lost leader is kept until there is a new one.
    /// </summary>
    public bool Observe(MemberId leader)
    {
        if (leader == MemberId.None || leader == _current.Leader)
        {
            return false;
        }

        _current = new Tenure(leader, time.GetUtcNow(), time.GetTimestamp());
        return true;
    }

    internal sealed record Tenure(MemberId Leader, DateTimeOffset Since, long Timestamp);
}
