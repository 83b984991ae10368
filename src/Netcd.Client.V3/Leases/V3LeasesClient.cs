using System.Runtime.CompilerServices;
using Grpc.Core;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Leases;

/// <summary>Grants, renews and revokes leases.</summary>
public sealed class V3LeasesClient
{
    private const string Service = "etcdserverpb.Lease";

    private readonly FailoverInvoker _invoker;

    internal V3LeasesClient(FailoverInvoker invoker) => _invoker = invoker;

    /// <summary>Creates a lease.</summary>
    public Task<LeaseGrantResponse> GrantAsync(LeaseGrantRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<LeaseGrantResponse>(Service, "LeaseGrant", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Revokes a lease, which deletes its keys.</summary>
    public Task<LeaseRevokeResponse> RevokeAsync(LeaseRevokeRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<LeaseRevokeResponse>(Service, "LeaseRevoke", request, RpcPolicy.Write, cancellationToken);

    /// <summary>Returns the remaining TTL of a lease; -1 if it does not exist.</summary>
    public Task<LeaseTimeToLiveResponse> TimeToLiveAsync(LeaseTimeToLiveRequest request, CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<LeaseTimeToLiveResponse>(Service, "LeaseTimeToLive", request, RpcPolicy.Read, cancellationToken);

    /// <summary>Lists the leases.</summary>
    public Task<LeaseLeasesResponse> ListAsync(CancellationToken cancellationToken = default) =>
        _invoker.UnaryAsync<LeaseLeasesResponse>(Service, "LeaseLeases", new LeaseLeasesRequest(), RpcPolicy.Read, cancellationToken);

    /// <summary>Renews a lease once.</summary>
    /// <exception cref="NetcdV3Exception">The lease does not exist, or the request failed.</exception>
    public async Task<LeaseKeepAliveResponse> KeepAliveOnceAsync(long id, CancellationToken cancellationToken = default) =>
        await RenewAsync(id, _invoker.Options.RequestTimeout, cancellationToken).ConfigureAwait(false) is { TTL: > 0 } response
            ? response
            : throw new NetcdV3Exception(StatusCode.NotFound, V3Errors.LeaseNotFound);

    /// <summary>Renews a lease now and after each third of its TTL, for as long as the caller enumerates.</summary>
    /// <returns>Each renewal. The sequence completes when the lease is gone, or when it may have expired without a renewal.</returns>
    public IAsyncEnumerable<LeaseKeepAliveResponse> KeepAliveAsync(long id, CancellationToken cancellationToken = default) =>
        RenewUntilLostAsync(id, grant: null, cancellationToken);

    /// <summary>Grants a lease and renews it in the background.</summary>
    public async Task<LeaseSession> OpenSessionAsync(long ttlSeconds, CancellationToken cancellationToken = default)
    {
        var sentAt = _invoker.Options.Time.GetTimestamp();
        var lease = await GrantAsync(new LeaseGrantRequest { TTL = ttlSeconds }, cancellationToken).ConfigureAwait(false);
        return new LeaseSession(this, lease.ID, token => RenewUntilLostAsync(lease.ID, new Renewal(sentAt, lease.TTL), token));
    }

    private async IAsyncEnumerable<LeaseKeepAliveResponse> RenewUntilLostAsync(
        long id, Renewal? grant, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var time = _invoker.Options.Time;
        var (last, failures) = (grant, 0);
        while (true)
        {
            var timeout = _invoker.Options.RequestTimeout;
            if (last is not null)
            {
                var pause = last.Interval - time.GetElapsedTime(last.SentAt);
                await Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, time, cancellationToken).ConfigureAwait(false);
                var remaining = last.Ttl - time.GetElapsedTime(last.SentAt);
                if (remaining <= TimeSpan.Zero)
                {
                    yield break;
                }

                // Leave time for other members if this one is frozen.
                timeout = remaining < last.Interval / 2 ? remaining : last.Interval / 2;
                timeout = failures >= _invoker.Options.Endpoints.Count - 1 ? remaining : timeout;
            }

            var sentAt = time.GetTimestamp();
            LeaseKeepAliveResponse response;
            try
            {
                response = await RenewAsync(id, timeout, cancellationToken).ConfigureAwait(false);
            }
            catch (NetcdV3Exception failure) when (failure.IsTransient && last is not null)
            {
                await _invoker.BackOffAsync(round: 0, cancellationToken).ConfigureAwait(false);
                failures++;
                continue;
            }

            if (response.TTL <= 0)
            {
                yield break;
            }

            (last, failures) = (new Renewal(sentAt, response.TTL), 0);
            yield return response;
        }
    }

    /// <summary>On the wire, a stream with one request and one response is a unary call.</summary>
    private Task<LeaseKeepAliveResponse> RenewAsync(long id, TimeSpan timeout, CancellationToken cancellationToken) =>
        _invoker.UnaryAsync<LeaseKeepAliveResponse>(
            Service,
            "LeaseKeepAlive",
            new LeaseKeepAliveRequest { ID = id },
            RpcPolicy.Read with { Timeout = timeout, RequiresLeader = true },
            cancellationToken);

    /// <summary>A grant or renewal. The TTL counts from the request, because the member starts it no earlier.</summary>
    private sealed record Renewal(long SentAt, long TtlSeconds)
    {
        private const long TtlSecondsMax = 24 * 24 * 3600; // The limit of the system's timers.

        public TimeSpan Ttl => TimeSpan.FromSeconds(Math.Min(TtlSeconds, TtlSecondsMax));

        public TimeSpan Interval => Ttl / 3;
    }
}
