using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Writes while no controller manager leads, so that the next one has forgotten which UIDs were deleted (decision 88).</summary>
/// <remarks>If the command is interrupted, the Lease expires by itself.</remarks>
internal sealed class ControllerPause(Invocation call, UndoReport report)
{
    private const int RenewalsPerDuration = 5;

    private static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly List<ManagerLease> _leases = [];

    /// <summary>Whether each control plane elects its manager by a Lease that undo can take. If not, the operator must act.</summary>
    public bool RestartsAll { get; private set; } = true;

    /// <summary>Adds the control plane of an API server.</summary>
    public async Task AddAsync(Registry registry)
    {
        var lease = new ManagerLease(registry, call.Clock);
        var isInUse = await lease.IsInUseAsync();
        _leases.AddRange(isInUse ? [lease] : []);
        RestartsAll &= isInUse;
    }

    /// <summary>Returns whether a key is one of the Leases, which an undo must not rewind.</summary>
    public bool IsLease(ByteString key) => _leases.Exists(lease => lease.Registry.Keys.Encode(ManagerLease.Key) == key);

    /// <summary>Says what <see cref="RunAsync"/> does, or would do.</summary>
    public void Announce()
    {
        if (_leases is not [])
        {
            report.Note(
                $"undo {(report.IsDryRun ? "would restart" : "restarts")} kube-controller-manager by taking its Lease, so that its garbage "
                    + $"collector forgets the deletions. That takes {_leases.Max(static lease => lease.Duration).TotalSeconds} s, and the "
                    + "controllers pause until a manager leads again. k3s restarts as a whole.");
        }
    }

    /// <param name="write">It is repeated if the cluster goes down meanwhile, as that of k3s does with its manager.</param>
    public async Task RunAsync(Func<Task> write)
    {
        Announce();
        foreach (var lease in _leases.ToList())
        {
            await OutlastOutageAsync(async () =>
            {
                if (!await lease.TakeAsync())
                {
                    _leases.Remove(lease);
                    RestartsAll = false;
                }
            });
        }

        if (_leases is [])
        {
            await write();
            return;
        }

        using var done = new CancellationTokenSource();
        var renewing = Task.WhenAll(_leases.Select(lease => KeepRenewingAsync(lease, done.Token)));
        try
        {
            using (call.Console.Progress.Begin("waiting for the controller manager to exit"))
            {
                await Task.Delay(_leases.Max(static lease => lease.HadHolder ? lease.Duration : TimeSpan.Zero), call.Clock);
            }

            await OutlastOutageAsync(write);
        }
        finally
        {
            await done.CancelAsync();
            await renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // A Lease that is not released expires.
        await Task.WhenAll(_leases.Select(static lease => lease.ReleaseAsync())).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task KeepRenewingAsync(ManagerLease lease, CancellationToken done)
    {
        while (true)
        {
            await Task.Delay(lease.Duration / RenewalsPerDuration, call.Clock, done);
            await lease.RenewAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // The writes report a cluster that stays down.
        }
    }

    private async Task OutlastOutageAsync(Func<Task> send)
    {
        for (long? failedAt = null; ; await Task.Delay(RetryDelay, call.Clock))
        {
            try
            {
                await send();
                return;
            }
            catch (NetcdV3Exception failure) when (failure.IsTransient && (failedAt is not { } first
                || call.Clock.GetElapsedTime(first) < OutageMax))
            {
                if (failedAt is null)
                {
                    failedAt = call.Clock.GetTimestamp();
                    report.Note(
                        $"The cluster does not respond, so undo waits for up to {OutageMax.TotalMinutes} minutes: {failure.Message}");
                }
            }
        }
    }
}
