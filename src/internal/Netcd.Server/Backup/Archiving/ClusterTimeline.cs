using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Backup.Archiving;

/// <summary>
/// The timeline that this member's cluster writes. The member keeps its tag on disk, and the members report the tag to each other.
/// </summary>
/// <remarks>A forced or restored cluster has no tag, and no peer that could report the original's tag.</remarks>
internal sealed class ClusterTimeline(
    BackupTimelineMarkers markers, ClusterMembership membership, PeerStatusReader statuses, IMemberThreads threads,
    CancellationToken stopping)
{
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private TimelineTag? _tag = ReadTag(markers);

    public ulong Cluster => membership.ClusterId.Value;

    /// <summary>Null until the member has begun a timeline, or has learned of one. Any thread.</summary>
    public TimelineTag? Tag
    {
        get
        {
            using var scope = _gate.EnterScope();
            return _tag;
        }
    }

    /// <summary>Whether this process is known to be no copy of a cluster that still writes the timeline.</summary>
    public bool IsConfirmed { get; set; }

    /// <inheritdoc cref="BackupTimelineMarkers.ReadParent"/>
    public ParentTimeline? Parent { get; } = markers.ReadParent();

    /// <summary>Those of each member.</summary>
    public IReadOnlyList<IReadOnlyList<string>> PeerUrls =>
        [.. membership.Current.Members.Values.Select(static IReadOnlyList<string> (member) => member.PeerUrls)];

    /// <summary>Returns the tag that a directory has; null if it has none.</summary>
    public static TimelineTag? ReadTag(BackupTimelineMarkers markers) => markers.ReadTags().Select(TimelineTag.Parse).OfType<TimelineTag>()
        .Aggregate((TimelineTag?)null, static (newest, tag) => tag.Replaces(newest) ? tag : newest);

    /// <summary>Whether this directory has a record that a timeline is its cluster's. netcd 0.2.0 keeps nothing else.</summary>
    public bool HasRecordOf(string timelineId) => markers.Contains(timelineId);

    /// <summary>Makes a tag this member's, durably. A member that has stopped no longer owns its directory.</summary>
    public async Task TakeAsync(TimelineTag tag)
    {
        stopping.ThrowIfCancellationRequested();
        await threads.Run(() => markers.SetTag($"{tag}", tag.TimelineId));
        using var scope = _gate.EnterScope();
        _tag = tag;
    }

    /// <summary>Asks all peers, records their settings, and takes the newest of their tags.</summary>
    public async Task<TimelineProbe> AskPeersAsync()
    {
        var cluster = membership.Current;
        var peers = cluster.Members.Remove(membership.Id).Values.ToList();
        var calls = peers.ConvertAll(peer => statuses.ReadAsync(peer, ageMax: TimeSpan.Zero, PeerTimeout));
        var responses = new Dictionary<MemberId, (TimelineTag? Tag, uint Writer)?>();
        var savedIndexes = new Dictionary<MemberId, ulong>();
        foreach (var (peer, call) in peers.Zip(calls))
        {
            if (await call is { } status)
            {
                responses.Add(peer.Id, TimelineTag.ReadStatus(status.Netcd, peer.Id));
                savedIndexes.Add(peer.Id, status.Netcd?.BackupIndex ?? 0);
            }
        }

        foreach (var response in responses.Values)
        {
            if (response?.Tag is { } reported && reported.Replaces(Tag))
            {
                await TakeAsync(reported);
            }
        }

        var tag = Tag;
        var writing = responses.FirstOrDefault(peer => peer.Value is { Writer: not 0 } response && response.Tag == tag);
        var writer = writing.Value?.Writer ?? 0;
        IsConfirmed |= writer != 0;
        responses[membership.Id] = (tag, 0);
        var probe = TimelineProbe.Of(cluster.Members.Count, responses.Values, tag, writer);
        return probe with { SavedIndex = savedIndexes.GetValueOrDefault(writing.Key) };
    }
}
