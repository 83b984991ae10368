using System.Collections.Concurrent;
using System.Collections.Immutable;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;

namespace Netcd.Server.V3.Corruption;

/// <summary>Remembers when each peer was last compared and, on a learner, when the result changed, also across restarts.</summary>
/// <remarks>
/// A compaction can remove the keys that differed, so the last result alone would hide a difference from <c>netcdctl trial report</c>.
/// One thread adds at a time, and any may read.
/// </remarks>
internal sealed class ComparisonRecord(ClusterMembership membership, ComparisonMarkers markers, MarkerWriter writer, TimeProvider time)
{
    /// <summary>Beyond this number, the oldest changes of a peer are dropped.</summary>
    private const int ChangesPerPeerMax = 16;

    private readonly ConcurrentDictionary<MemberId, ComparisonResult> _latest = new();
    private volatile ImmutableList<ComparisonResult> _changes = [.. markers.Read()];
    private volatile ImmutableList<ComparisonResult>? _saved;

    /// <summary>The last result of each peer since this member's start.</summary>
    public IEnumerable<ComparisonResult> Latest => _latest.Values.Where(result => membership.Current.Members.ContainsKey(result.Peer));

    /// <summary>Each peer's first result, and each that differs from the one before; oldest first.</summary>
    public IEnumerable<ComparisonResult> Changes =>
        IsLearner ? _changes.Reverse().DistinctBy(static change => (change.Peer, change.Revision, change.Differs)).Reverse() : [];

    private bool IsLearner => membership.Current.Members.TryGetValue(membership.Id, out var self) && self.IsLearner;

    public void Add(MemberId peer, long revision, bool differs)
    {
        var result = new ComparisonResult(
            peer, DateTimeOffset.FromUnixTimeSeconds(time.GetUtcNow().ToUnixTimeSeconds()), revision, differs);
        if (IsLearner)
        {
            var earlier = _changes.FindAll(change => change.Peer == peer);
            if (earlier.LastOrDefault()?.Differs != differs)
            {
                _changes = (earlier.Count < ChangesPerPeerMax ? _changes : _changes.Remove(earlier[0])).Add(result);
            }

            Save(_changes);
        }

        _latest[peer] = result;
    }

    /// <summary>After a failure, such as a full disk, the next comparison tries again.</summary>
    private void Save(ImmutableList<ComparisonResult> changes)
    {
        if (changes != _saved)
        {
            writer.Post(() =>
            {
                markers.Replace(changes);
                _saved = changes;
            });
        }
    }
}
