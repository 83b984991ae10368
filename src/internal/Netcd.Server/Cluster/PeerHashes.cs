using Netcd.Raft;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Cluster;

/// <summary>Fetches the hashes of other members. Thread-safe.</summary>
internal sealed class PeerHashes(MemberId self, ClusterId cluster, Func<ClusterView> currentView, IClusterInquiry inquiry)
{
    public PeerHashes(ClusterMembership membership, IClusterInquiry inquiry)
        : this(membership.Id, membership.ClusterId, () => membership.Current, inquiry)
    {
    }

    public MemberId Self => self;

    /// <summary><see cref="FetchAllAsync"/> leaves out the members of another history: their keys are no sign of damage.</summary>
    public Func<MemberRecord, TimeSpan, Task<bool>> IsForeign { get; init; } = static (_, _) => Task.FromResult(false);

    /// <summary>Compares this member's hash with those that start from the same compacted revision. Null if all are equal.</summary>
    public HashDispute? Compare(uint hash, long compacted, Dictionary<MemberId, RemoteHash> others) => HashDispute.Find(
        others.Where(other => other.Value.Compacted == compacted).Select(static other => (other.Key, $"hash {other.Value.Hash}"))
            .Prepend((self, $"hash {hash}")),
        currentView().Members.Count);

    /// <summary>Queries all other members at once. Leaves out those that have no hash for the revision.</summary>
    public async Task<Dictionary<MemberId, RemoteHash>> FetchAllAsync(long revision, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var others = currentView().Members.Values.Where(other => other.Id != self).ToArray();
        var hashes = await Task.WhenAll(others.Select(async other =>
            await FetchAsync(other, revision, timeout, cancellationToken) is { } hash && !await IsForeign(other, timeout) ? hash : null));
        return others.Zip(hashes).Where(static pair => pair.Second is not null)
            .ToDictionary(static pair => pair.First.Id, static pair => pair.Second!);
    }

    /// <summary>Asks whether a member serves no status of netcd. For a start, at which no peer has been probed.</summary>
    public async Task<bool> IsEtcdAsync(MemberId peer, TimeSpan timeout, CancellationToken cancellationToken) =>
        (await Task.WhenAll(currentView().Members[peer].PeerUrls.Select(url => inquiry.GetStatusAsync(url, timeout, cancellationToken))))
            .Any(static status => status is []);

    /// <summary>Queries one member. Returns null if it is unreachable, or has not reached the revision, or has compacted it.</summary>
    public Task<RemoteHash?> FetchAsync(MemberRecord other, long revision, TimeSpan timeout, CancellationToken cancellationToken) =>
        inquiry.GetHashAsync(other, cluster, revision, timeout, cancellationToken);
}
