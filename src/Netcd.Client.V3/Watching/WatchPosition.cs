using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Watching;

/// <summary>How far a watch has come, and so where it resumes. Not thread-safe.</summary>
/// <remarks>
/// Before 3.4.25 and 3.5.13, etcd responds to a progress request ahead of events that it has yet to send. So such a response counts only
/// once the next one has arrived with no event between them, and only if the revision after the last event is compacted.
/// </remarks>
internal sealed class WatchPosition(long startRevision, long seenRevision)
{
    private long _reportedRevision;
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
        (SeenRevision, _clusterId, _reportedRevision) = (Math.Max(SeenRevision, header.Revision), header.ClusterId, 0);
    }

    /// <summary>Records events, or a periodic progress notification.</summary>
    public void OnDelivered(WatchResponse response)
    {
        var delivered = response.Events is [.., var last] ? last.Kv.ModRevision : response.Header.Revision;
        NextRevision = Math.Max(NextRevision, delivered + 1);
        (SeenRevision, _reportedRevision, _idleRevision) = (Math.Max(SeenRevision, delivered), 0, 0);
    }

    /// <summary>Records the response to a progress request that was sent after a pause.</summary>
    public void OnProgress(long revision) => (_idleRevision, _reportedRevision) = (Math.Max(_idleRevision, _reportedRevision), revision);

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
