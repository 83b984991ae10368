using Netcd.Server.Cluster;
using Netcd.Server.Leadership;
using Netcd.Server.Scheduling;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.V3.Leases;

/// <summary>Sends lease requests to the leader's peer port. Each returns null if no other member responds as leader. Thread-safe.</summary>
internal sealed class LeaseForwarder(RaftProgress progress, ClusterMembership membership, IClusterInquiry inquiry, IMemberThreads threads)
{
    private const string RenewalPath = "/leases";
    private const string TtlPath = "/leases/internal";

    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The count of leader changes when a leader last failed to renew a whole batch. The next leader is tried anew.</summary>
    private long _leaderChangesAtFailedBatch = -1;

    /// <summary>False once the present leader has turned out to be an etcd member.</summary>
    public bool SendsBatches => Volatile.Read(ref _leaderChangesAtFailedBatch) != progress.LeaderChanges;

    /// <summary>Renews leases. Several at once fail unless <see cref="SendsBatches"/> holds.</summary>
    public async Task<LeaseTtl[]?> RenewAsync(RenewRequest request, CancellationToken cancellationToken)
    {
        var leaderChanges = progress.LeaderChanges; // Read first, so that a leader elected meanwhile is not blamed.
        var message = LeaseMessages.WriteRenewRequest(request with { Sender = (membership.Id, progress.Term) });
        if (await SendAsync(RenewalPath, message, cancellationToken) is not { } response)
        {
            return null;
        }

        var renewed = LeaseMessages.ReadRenewResponse(response);
        if (renewed.Length == request.Leases.Length)
        {
            return renewed;
        }

        Volatile.Write(ref _leaderChangesAtFailedBatch, leaderChanges);
        return null;
    }

    public async Task<LeaseTtl?> ReadAsync(long lease, bool withKeys, CancellationToken cancellationToken)
    {
        if (await SendAsync(TtlPath, LeaseMessages.WriteTtlRequest(lease, withKeys), cancellationToken) is not { } response)
        {
            return null;
        }

        await threads.SwitchFor(LongWork.ForResponse(items: 0, response.Length), CancellationToken.None);
        return response is [] ? LeaseTtl.NotFound : LeaseMessages.ReadTtlResponse(response);
    }

    private Task<byte[]?> SendAsync(string path, ReadOnlyMemory<byte> request, CancellationToken cancellationToken) =>
        membership.Current.Members.TryGetValue(progress.Leader, out var leader) && leader.Id != membership.Id
            ? inquiry.SendLeaseRequestAsync(leader, path, request, PeerTimeout, cancellationToken)
            : Task.FromResult<byte[]?>(null);
}
