using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Watching;

/// <summary>How far a watch has come, and so where it resumes. Not thread-safe.</summary>
internal sealed class WatchPosition(long startRevision, long seenRevision)
{
    private long _idleRevision;
    private ulong _clusterId;

    /// <summary>The first revision that was not delivered; zero before a watch without a start revision is created.</summary>
    public long NextRevision { get; private set; } = startRevision;

    /// <summary>The highest revision that the cluster is known to have reached.</summary>
    public long SeenRevision { get; private set; } = seenRevision;

    /// <summary>Whether a header contradicts the earlier ones. That of a member that lags does so too.</summary>
    public bool IsContradictedBy(ResponseHeader header) =>
        header.Revision < SeenRevision || (_clusterId != 0 && header.ClusterId != 0 && header.ClusterId != _clusterId);

    /// <summary>Records the first response of a stream.</summary>
    public void OnCreated(ResponseHeader header)
    {
        NextRevision = NextRevision == 0 ? header.Revision + 1 : NextRevision;
        (SeenRevision, _clusterId) = (Math.Max(SeenRevision, header.Revision), header.ClusterId);
    }

    /// <summary>Records events, or a periodic progress notification.</summary>
    public void OnDelivered(WatchResponse response)
    {
        var delivered = response.Events is [.., var last] ? last.Kv.ModRevision : response.Header.Revision;
        NextRevision = Math.Max(NextRevision, delivered + 1);
        (SeenRevision, _idleRevision) = (Math.Max(SeenRevision, delivered), 0);
    }

    /// <summary>Records that the watch has had no event up to a revision. It counts only if the resume revision is compacted.</summary>
    public void OnIdle(long revision) => _idleRevision = Math.Max(_idleRevision, revision);

    /// <summary>Moves past a compaction if the watch was idle during all revisions that it discarded.</summary>
    public bool TrySkip(long compactRevision)
    {
        if (compactRevision <= 0 || _idleRevision + 1 < compactRevision || _idleRevision < NextRevision)
        {
            return false;
        }

        (NextRevision, SeenRevision) = (_idleRevision + 1, Math.Max(SeenRevision, _idleRevision));
        return true;
    }
}
