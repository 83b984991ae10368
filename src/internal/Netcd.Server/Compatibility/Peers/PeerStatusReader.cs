using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Compatibility.Peers;

/// <summary>A member's response to <c>/netcd/members</c>.</summary>
/// <param name="Netcd">Null from an etcd.</param>
internal sealed record PeerStatus(ClusterStatus? Netcd);

/// <summary>Reads the peers' <c>/netcd/members</c>, and records the settings in it. Thread-safe.</summary>
internal sealed class PeerStatusReader(
    ClusterMembership membership, PeerSettings settings, IClusterInquiry inquiry, TimeProvider time, CancellationToken stopping)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<MemberId, (long SentAt, Task<PeerStatus?> Response)> _newest = [];

    /// <summary>This member's history. A peer of another one counts as silent.</summary>
    public Func<HistoryId> History { get; init; } = static () => default;

    /// <summary>Sends a request of its own, as a member that has not started must. Returns null if the peer does not respond.</summary>
    public static async Task<PeerStatus?> FetchAsync(
        MemberRecord peer, IClusterInquiry inquiry, TimeSpan timeout, CancellationToken cancellationToken) =>
        await inquiry.GetStatusAsync(peer, timeout, cancellationToken) is { } json
            ? new PeerStatus(json is [] ? null : ClusterStatus.Parse(json))
            : null;

    /// <summary>Shares a request that was sent less than <paramref name="ageMax"/> ago, or sends one. Null without a response.</summary>
    /// <exception cref="OperationCanceledException">This member stops.</exception>
    public Task<PeerStatus?> ReadAsync(MemberRecord peer, TimeSpan ageMax, TimeSpan timeout)
    {
        using var scope = _gate.EnterScope();
        if (!_newest.TryGetValue(peer.Id, out var request) || time.GetElapsedTime(request.SentAt) >= ageMax)
        {
            foreach (var removed in _newest.Keys.Where(id => !membership.Current.Members.ContainsKey(id)))
            {
                _newest.Remove(removed);
            }

            request = (time.GetTimestamp(), FetchAndRecordAsync(peer, timeout));
            _newest[peer.Id] = request;
        }

        return request.Response;
    }

    /// <summary>Whether a peer reports another history than this member's.</summary>
    public async Task<bool> IsForeignAsync(MemberRecord peer, TimeSpan timeout) =>
        await FetchAsync(peer, inquiry, timeout, stopping) is { Netcd: { } status } && status.History.ConflictsWith(History());

    private async Task<PeerStatus?> FetchAndRecordAsync(MemberRecord peer, TimeSpan timeout)
    {
        var status = await FetchAsync(peer, inquiry, timeout, stopping);
        if (status?.Netcd is { } netcd)
        {
            if (netcd.History.ConflictsWith(History()))
            {
                return null;
            }

            settings.Record(peer.Id, netcd.Settings);
        }

        return status;
    }
}
