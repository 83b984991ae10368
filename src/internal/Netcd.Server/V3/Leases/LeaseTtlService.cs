using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Leadership;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Transport.Inquiry;
using Netcd.Wire;

namespace Netcd.Server.V3.Leases;

/// <summary>Renews leases and reads their TTLs on any member, by forwarding to the leader, which runs the clocks. Thread-safe.</summary>
public sealed class LeaseTtlService
{
    private const string RenewalPath = "/leases";
    private const string TtlPath = "/leases/internal";

    /// <summary>Renewals of one stream in flight. At a follower each takes a connection to the leader.</summary>
    private const int WindowAtLeader = 512;
    private const int WindowAtFollower = 16;

    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    private readonly MemberId _self;
    private readonly MvccReader _revisions;
    private readonly LeaseClocks _clocks;
    private readonly RaftProgress _progress;
    private readonly ClusterMembership _membership;
    private readonly Proposer _proposals;
    private readonly IClusterInquiry _inquiry;
    private readonly TimeProvider _time;
    private readonly TimeSpan _timeout;

    internal LeaseTtlService(
        MemberId self,
        MvccReader revisions,
        LeaseClocks clocks,
        RaftProgress progress,
        ClusterMembership membership,
        Proposer proposals,
        IClusterInquiry inquiry,
        TimeProvider time,
        TimeSpan timeout)
    {
        (_self, _revisions, _clocks, _progress, _membership) = (self, revisions, clocks, progress, membership);
        (_proposals, _inquiry, _time, _timeout) = (proposals, inquiry, time, timeout);
    }

    /// <summary>Renews a lease.</summary>
    /// <returns>The new TTL, <see cref="LeaseTtl.NotFound"/> if there is no such lease, or null if no leader responded in time.</returns>
    public ValueTask<LeaseTtl?> RenewAsync(long lease, CancellationToken cancellationToken) => HandleOrForwardAsync(
        () => RenewLocalAsync(lease, cancellationToken),
        RenewalPath,
        LeaseMessages.WriteRenewRequest(lease),
        static response => LeaseMessages.ReadRenewResponse(response),
        cancellationToken);

    /// <summary>Renews the leases of a keep-alive stream, several at a time, and yields the results in order.</summary>
    public IAsyncEnumerable<(long Lease, LeaseTtl? Time)> RenewAllAsync(
        IAsyncEnumerable<long> leases, CancellationToken cancellationToken) =>
        Pipelining.SelectAsync<long, (long, LeaseTtl?)>(
            leases,
            async (lease, token) => (lease, await RenewAsync(lease, token)),
            () => _clocks.IsRunning ? WindowAtLeader : WindowAtFollower,
            cancellationToken);

    /// <summary>Reads a lease's remaining TTL. The results are the same as for a renewal.</summary>
    public ValueTask<LeaseTtl?> ReadAsync(long lease, bool withKeys, CancellationToken cancellationToken) => HandleOrForwardAsync(
        () => ReadLocalAsync(lease, withKeys, cancellationToken),
        TtlPath,
        LeaseMessages.WriteTtlRequest(lease, withKeys),
        static response => LeaseMessages.ReadTtlResponse(response),
        cancellationToken);

    /// <summary>Renews a lease if this member leads; else returns null.</summary>
    public ValueTask<LeaseTtl?> RenewLocalAsync(long lease, CancellationToken cancellationToken)
    {
        var renewal = ConfirmRenewalAsync(lease);
        return renewal.IsCompleted ? renewal : new(renewal.AsTask().WaitAsync(cancellationToken));
    }

    /// <summary>Outlives a client that gives up, so that the whole stall is measured. The read index has its own timeout.</summary>
    private async ValueTask<LeaseTtl?> ConfirmRenewalAsync(long lease)
    {
        var isPinned = _clocks.TryBeginRenewal(lease);
        try
        {
            return !await ConfirmLeadAsync(CancellationToken.None) ? null : _clocks.Renew(lease) switch
            {
                null => null,
                0 => LeaseTtl.NotFound,
                _ when _clocks.HasCheckpoint(lease) && !await ClearCheckpointAsync(lease) => null,
                { } seconds => new LeaseTtl(seconds, seconds, Keys: []),
            };
        }
        finally
        {
            if (isPinned)
            {
                _clocks.EndRenewal(lease);
            }
        }
    }

    /// <summary>Logs that a lease has its full TTL again. Otherwise the next leader would expire it early.</summary>
    private async ValueTask<bool> ClearCheckpointAsync(long lease) => await _proposals.ProposeRequestAsync(
        EntryKind.LeaseCheckpoint, V3CommandCodec.EncodeCheckpoints([(lease, 0)]), int.MaxValue, CancellationToken.None)
        is ProposalResult.V3Applied;

    /// <summary>
    /// Reads a lease's TTL for another member. As in etcd, a follower can still report that a lease does not exist. Otherwise it
    /// returns null.
    /// </summary>
    public async ValueTask<LeaseTtl?> ReadForPeerAsync(long lease, bool withKeys, CancellationToken cancellationToken) =>
        await ReadLocalAsync(lease, withKeys, cancellationToken)
        ?? (await _proposals.ConfirmLeadershipAsync(cancellationToken) is null && !_revisions.Leases.TryFind(lease, out _)
            ? LeaseTtl.NotFound
            : null);

    /// <summary>Reads a lease's TTL if this member is the leader. Otherwise returns null.</summary>
    private async ValueTask<LeaseTtl?> ReadLocalAsync(long lease, bool withKeys, CancellationToken cancellationToken)
    {
        if (withKeys && _clocks.IsRunning)
        {
            await LongWork.ForResponse(_revisions.Leases.CountKeysOf(lease), bytes: 0);
            cancellationToken.ThrowIfCancellationRequested();
        }

        return await ConfirmLeadAsync(cancellationToken) ? Find() : null;

        // Read the keys first: if the lease still exists afterwards, they were its keys.
        LeaseTtl? Find()
        {
            var keys = withKeys ? _revisions.Leases.KeysOf(lease) : [];
            return !_revisions.Leases.TryFind(lease, out var found) ? LeaseTtl.NotFound
                : _clocks.MillisecondsLeft(lease) is { } ms ? new LeaseTtl(ms / 1000, found.TtlSeconds, keys) { MillisecondsLeft = ms }
                : null; // The lease exists but has no clock, so this member has just lost leadership.
        }
    }

    /// <summary>Waits for a read index: another member may have acknowledged a grant or a revocation, or may lead by now.</summary>
    private async ValueTask<bool> ConfirmLeadAsync(CancellationToken cancellationToken) =>
        _clocks.IsRunning && await _proposals.ConfirmLeadershipAsync(cancellationToken) is null && _clocks.IsRunning;

    private async ValueTask<LeaseTtl?> HandleOrForwardAsync(
        Func<ValueTask<LeaseTtl?>> handleLocally,
        string path,
        ReadOnlyMemory<byte> request,
        Func<byte[], LeaseTtl> read,
        CancellationToken cancellationToken)
    {
        var startedAt = _time.GetTimestamp();
        while (true)
        {
            if (await handleLocally() is { } local)
            {
                return local;
            }

            if (await ForwardToLeaderAsync(path, request, cancellationToken) is { } response)
            {
                await LongWork.ForResponse(items: 0, response.Length);
                return response.Length == 0 ? LeaseTtl.NotFound : read(response);
            }

            if (_time.GetElapsedTime(startedAt) >= _timeout)
            {
                return null;
            }

            await Task.Delay(RetryInterval, _time, cancellationToken);
        }
    }

    private async ValueTask<byte[]?> ForwardToLeaderAsync(string path, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        if (_membership.Current.Members.TryGetValue(_progress.Leader, out var leader) && leader.Id != _self)
        {
            foreach (var url in leader.PeerUrls)
            {
                if (await _inquiry.SendLeaseRequestAsync(url, path, request, PeerTimeout, cancellationToken) is { } response)
                {
                    return response;
                }
            }
        }

        return null;
    }
}
