using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Maintenance;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Watching;

/// <summary>Asks for the revision on an idle watch stream. Members report it only every ten minutes, and may compact more often.</summary>
internal sealed class ProgressRequests(FailoverInvoker invoker, RpcStream<WatchResponse> stream)
{
    public static readonly WatchRequest Message = new() { ProgressRequest = new WatchProgressRequest() };

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan IntervalMax = TimeSpan.FromHours(1);

    /// <summary>The gRPC proxy of an older etcd crashes at a progress request. It reports the version of the members behind it.</summary>
    private static readonly Version SafeFrom = new(3, 4, 19);

    private Task<bool?>? _isSafe;

    /// <summary>Sends requests until a read of the stream completes. Never throws.</summary>
    public async Task SendUntilAsync(Task reading, CancellationToken cancellationToken)
    {
        // Back off while there is no response: a gRPC proxy sends none, and logs each request.
        for (var pause = Interval; !reading.IsCompleted && pause < IntervalMax; pause *= 2)
        {
            await reading.WaitAsync(pause, invoker.Options.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (reading.IsCompleted || cancellationToken.IsCancellationRequested)
            {
                return;
            }

            var isSafe = _isSafe ??= IsSafeAsync(cancellationToken);
            if (await Task.WhenAny(reading, isSafe).ConfigureAwait(false) == reading)
            {
                return;
            }

            switch (await isSafe.ConfigureAwait(false))
            {
                case true:
                    await stream.TrySendAsync(Message).ConfigureAwait(false);
                    break;
                case null:
                    _isSafe = null;
                    break;
            }
        }
    }

    /// <summary>Returns null if the member did not respond.</summary>
    private async Task<bool?> IsSafeAsync(CancellationToken cancellationToken)
    {
        try
        {
            var status = await new V3MaintenanceClient(invoker).StatusAsync(cancellationToken).ConfigureAwait(false);
            return !Version.TryParse(status.Version, out var version) || version >= SafeFrom;
        }
        catch (Exception failure) when (failure is NetcdV3Exception or OperationCanceledException or ObjectDisposedException)
        {
            return failure.Message == V3Errors.PermissionDenied ? true : null; // Only later releases ask for a permission.
        }
    }
}
