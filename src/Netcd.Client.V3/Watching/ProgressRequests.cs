using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Maintenance;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Watching;

/// <summary>Whether a stream has watches that want progress, and who would get the request.</summary>
internal enum ProgressNeed
{
    None,
    FromMember,
    FromMemberOrProxy,
}

/// <summary>Asks for the revision on a watch stream. Members report it only every ten minutes, and may compact more often.</summary>
internal sealed class ProgressRequests(FailoverInvoker invoker, RpcStream<WatchResponse> stream, Func<ProgressNeed> findNeed)
{
    public static readonly WatchRequest Message = new() { ProgressRequest = new WatchProgressRequest() };

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan IntervalMax = TimeSpan.FromHours(1);

    /// <summary>The gRPC proxy of an older etcd crashes at a progress request. It reports the version of the members behind it.</summary>
    private static readonly Version SafeFrom = new(3, 4, 19);

    private volatile TaskCompletionSource? _response;
    private bool? _isSafe;

    /// <summary>Sends a request after each pause, until the stream is closed. Never throws.</summary>
    public async Task RunAsync(CancellationToken closed)
    {
        var time = invoker.Options.Time;
        while (!closed.IsCancellationRequested)
        {
            await Task.Delay(Interval, time, closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var need = closed.IsCancellationRequested ? ProgressNeed.None : findNeed();
            if (need == ProgressNeed.None
                || (need == ProgressNeed.FromMemberOrProxy && (_isSafe ??= await IsSafeAsync(closed).ConfigureAwait(false)) != true))
            {
                continue;
            }

            // An etcd drops the request while a watch is catching up. A gRPC proxy drops and logs each, so that one gets fewer and fewer.
            var response = (_response = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            for (var wait = Interval * 2; !response.IsCompleted && !closed.IsCancellationRequested;)
            {
                await stream.TrySendAsync(Message).ConfigureAwait(false);
                await response.WaitAsync(wait, time, closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                wait *= need == ProgressNeed.FromMemberOrProxy && wait < IntervalMax ? 2 : 1;
            }
        }
    }

    /// <summary>Records a response. Returns whether a pause precedes it, in which the member could send what it had left.</summary>
    public bool OnResponse() => _response?.TrySetResult() == true;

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
