using System.Runtime.CompilerServices;
using Grpc.Core;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Diagnostics;
using Netcd.Client.V3.Messages;
using Netcd.SharedSource;

namespace Netcd.Client.V3.Leases;

/// <inheritdoc cref="IV3LeasesClient"/>
public sealed class V3LeasesClient : IV3LeasesClient
{
    private const string Service = "etcdserverpb.Lease";

    private readonly FailoverInvoker _invoker;

    internal V3LeasesClient(FailoverInvoker invoker) => _invoker = invoker;

    /// <inheritdoc/>
    public Task<LeaseGrantResponse> GrantAsync(LeaseGrantRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<LeaseGrantResponse>(Service, "LeaseGrant", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<LeaseRevokeResponse> RevokeAsync(LeaseRevokeRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<LeaseRevokeResponse>(Service, "LeaseRevoke", request, RpcPolicy.Write, cancellationToken);

    /// <inheritdoc/>
    public Task<LeaseTimeToLiveResponse> TimeToLiveAsync(LeaseTimeToLiveRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<LeaseTimeToLiveResponse>(Service, "LeaseTimeToLive", request, RpcPolicy.Read, cancellationToken);

    /// <inheritdoc/>
    public Task<LeaseLeasesResponse> ListAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<LeaseLeasesResponse>(Service, "LeaseLeases", new LeaseLeasesRequest(), RpcPolicy.Read, cancellationToken);

    /// <inheritdoc/>
    public async Task<LeaseKeepAliveResponse> KeepAliveOnceAsync(long id, CancellationToken cancellationToken = default) =>
        await RenewAsync(id, RpcPolicy.Read, cancellationToken).ConfigureAwait(false) is { Response: { TTL: > 0 } response }
            ? response
            : throw new NetcdV3Exception(StatusCode.NotFound, V3Errors.LeaseNotFound);

    /// <inheritdoc/>
    public async IAsyncEnumerable<LeaseKeepAliveResponse> KeepAliveAsync(
        long id, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var renewal in RenewUntilLostAsync(id, grant: null, cancellationToken).ConfigureAwait(false))
        {
            yield return renewal.Response;
        }
    }

    /// <summary>Grants a lease and renews it in the background.</summary>
    internal async Task<LeaseSession> OpenSessionAsync(TimeSpan ttl, CancellationToken cancellationToken) =>
        new(this, _invoker, await GrantAsync(ttl, cancellationToken).ConfigureAwait(false));

    /// <summary>Grants a lease, and records when the request was sent.</summary>
    internal Task<LeaseRenewal> GrantAsync(TimeSpan ttl, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ttl, TimeSpan.Zero);
        var request = new LeaseGrantRequest { TTL = (long)Math.Ceiling(ttl.TotalSeconds) };

        // A grant whose response is lost leaves an empty lease, which expires. So it is retried like a read.
        return _invoker.InvokeAsync(
            "LeaseGrant",
            async (attempt, token) =>
            {
                var sentAt = DualTimestamp.Now(_invoker.Options.Time);
                var lease = await attempt.UnaryAsync<LeaseGrantResponse>(Service, "LeaseGrant", request, token).ConfigureAwait(false);
                return new LeaseRenewal(sentAt, new LeaseKeepAliveResponse { ID = lease.ID, TTL = lease.TTL });
            },
            RpcPolicy.Read with { RequiresLeader = true },
            cancellationToken);
    }

    /// <summary>Revokes the lease of a session as soon as a member serves, and logs a failure. A repetition is harmless.</summary>
    internal async Task TryRevokeAsync(long id)
    {
        try
        {
            await _invoker.UnaryAsync<LeaseRevokeResponse>(
                Service,
                "LeaseRevoke",
                new LeaseRevokeRequest { ID = id },
                RpcPolicy.Read with { Timeout = Timeout.InfiniteTimeSpan, RequiresLeader = true },
                CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is NetcdV3Exception or ObjectDisposedException)
        {
            if (failure.Message != V3Errors.LeaseNotFound)
            {
                V3ClientLog.RevokeFailed(_invoker.Logger, id, failure.Message);
            }
        }
    }

    internal async IAsyncEnumerable<LeaseRenewal> RenewUntilLostAsync(
        long id, LeaseRenewal? grant, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var time = _invoker.Options.Time;
        var (last, failures) = (grant, 0);
        while (true)
        {
            var timeout = _invoker.Options.RequestTimeout;
            if (last is not null)
            {
                var pause = last.Interval - last.SentAt.Elapsed(time);
                await Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, time, cancellationToken).ConfigureAwait(false);
                cancellationToken.ThrowIfCancellationRequested();
                var remaining = last.Remaining(time);
                if (remaining <= TimeSpan.Zero)
                {
                    yield break;
                }

                // Leave time for other members if this one is frozen. Allow more in each round, in case all are slow.
                var endpoints = _invoker.Endpoints.Count;
                var share = last.Interval / 2 * (1 + (failures / endpoints));
                timeout = endpoints > 1 && share < remaining ? share : remaining;
            }

            LeaseRenewal renewal;
            try
            {
                var policy = RpcPolicy.Read with { Timeout = timeout, RetriesMemberFaults = last is not null };
                renewal = await RenewAsync(id, policy, cancellationToken).ConfigureAwait(false);
            }
            catch (NetcdV3Exception failure) when (failure.IsTransient && last is not null)
            {
                await _invoker.BackOffAsync(failures++, cancellationToken).ConfigureAwait(false);
                continue;
            }

            if (renewal.Response.TTL <= 0)
            {
                yield break;
            }

            (last, failures) = (renewal, 0);
            yield return last;
        }
    }

    /// <summary>Renews a lease once, on a stream of its own. The TTL counts from the last attempt.</summary>
    private Task<LeaseRenewal> RenewAsync(long id, RpcPolicy policy, CancellationToken cancellationToken) => _invoker.InvokeAsync(
        "LeaseKeepAlive",
        async (attempt, token) =>
        {
            var sentAt = DualTimestamp.Now(_invoker.Options.Time);
            var request = new LeaseKeepAliveRequest { ID = id };
            var renewing = attempt.UnaryAsync<LeaseKeepAliveResponse>(Service, "LeaseKeepAlive", request, token);
            return new LeaseRenewal(sentAt, await renewing.ConfigureAwait(false));
        },
        policy with { RequiresLeader = true },
        cancellationToken);
}
