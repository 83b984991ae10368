using System.Net.Sockets;
using Netcd.Client.V3;
using Netcd.Client.V3.Leases;
using Netcd.Client.V3.Messages;

namespace Netcd.Ctl.V3.Leases;

/// <summary>Renews a lease for <c>lease keep-alive</c>, also across the restart of a cluster's only member.</summary>
/// <remarks>
/// The client gives up one TTL after the last renewal, since the cluster may have ended the lease. But an etcd that stops refuses new calls
/// for 7 s, while it serves etcdctl's open stream. A sole member that is down ends no lease, and its start renews them all.
/// </remarks>
internal static class LeaseKeeper
{
    private static readonly TimeSpan RestartTimeMax = TimeSpan.FromSeconds(30);

    /// <summary>Completes when the lease has ended, or may have.</summary>
    /// <param name="options">The options of the client.</param>
    /// <param name="id">The lease.</param>
    /// <param name="onRenewed">Called with each renewal.</param>
    /// <param name="onOverdue">Called once the TTL has passed without a renewal.</param>
    public static async Task RunAsync(NetcdV3ClientOptions options, long id, Action<LeaseKeepAliveResponse> onRenewed, Action onOverdue)
    {
        var isDown = false;
        using var client = new NetcdV3Client(options with
        {
            OnTransientFailure = failure =>
            {
                isDown |= failure.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
                options.OnTransientFailure?.Invoke(failure);
            },
        });
        using var giveUp = new CancellationTokenSource(Timeout.InfiniteTimeSpan, options.Time);
        Task<MemberListResponse>? members = null;
        var awaitsRestart = false;
        try
        {
            while (true)
            {
                LeaseRenewal? last = null;
                await foreach (var renewal in client.Leases.RenewUntilLostAsync(id, grant: null, giveUp.Token))
                {
                    last = renewal;
                    isDown = false;
                    awaitsRestart = false;
                    giveUp.CancelAfter(Timeout.InfiniteTimeSpan);
                    members ??= client.Members.ListAsync(new MemberListRequest(), giveUp.Token); // No renewal waits for it.
                    onRenewed(renewal.Response);
                }

                if (last?.Remaining(options.Time) <= TimeSpan.Zero)
                {
                    onOverdue();
                }

                if (awaitsRestart || !isDown || members is not { IsCompletedSuccessfully: true } || (await members).Members.Count > 1)
                {
                    return;
                }

                awaitsRestart = true;
                giveUp.CancelAfter(RestartTimeMax);
            }
        }
        catch (Exception failure) when (awaitsRestart && failure is OperationCanceledException or NetcdV3Exception { IsTransient: true })
        {
            // The member has not come back.
        }
        finally
        {
            await giveUp.CancelAsync();
            await ((Task?)members ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
