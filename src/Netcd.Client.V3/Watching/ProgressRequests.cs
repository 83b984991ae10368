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
internal sealed class ProgressRequests(
    FailoverInvoker invoker, RpcStream<WatchResponse> stream, Func<ProgressNeed> findNeed, Action onNoResponse)
{
    public static readonly WatchRequest Message = new() { ProgressRequest = new WatchProgressRequest() };

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IntervalMax = TimeSpan.FromHours(1);

    /// <summary>The gRPC proxy of an older etcd crashes at a progress request. It reports the version of the members behind it.</summary>
    private static readonly Version SafeFrom = new(3, 4, 19);

    private volatile TaskCompletionSource? _response;
    private bool? _isSafe;

    /// <summary>Sends a request after each pause, until the stream is closed. Never throws.</summary>
    public async Task RunAsync(CancellationToken closed)
    {
        while (!closed.IsCancellationRequested)
        {
            await Task.Delay(Interval, invoker.Options.Time, closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var need = closed.IsCancellationRequested ? ProgressNeed.None : findNeed();
            if (need == ProgressNeed.None
                || (need == ProgressNeed.FromMemberOrProxy && (_isSafe ??= await IsSafeAsync(closed).ConfigureAwait(false)) != true))
            {
                continue;
            }

            // An etcd drops the request while a watch is catching up. A gRPC proxy drops and logs each, so that one gets fewer and fewer.
            var response = (_response = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            var wait = need == ProgressNeed.FromMember ? FirstWait : Interval * 2;
            while (!await SendAsync(response, wait, closed).ConfigureAwait(false))
            {
                if (need == ProgressNeed.FromMember)
                {
                    onNoResponse();
                }

                wait = need == ProgressNeed.FromMember ? Interval * 2 : wait * (wait < IntervalMax ? 2 : 1);
            }
        }
    }

    /// <summary>Records a response. Returns whether a pause precedes it, in which the member could send what it had left.</summary>
    public bool OnResponse() => _response?.TrySetResult() == true;

    /// <summary>Returns false if the stream is open and the request got no response in time.</summary>
    private async Task<bool> SendAsync(Task response, TimeSpan wait, CancellationToken closed)
    {
        await stream.TrySendAsync(Message).ConfigureAwait(false);
        await response.WaitAsync(wait, invoker.Options.Time, closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return response.IsCompleted || closed.IsCancellationRequested;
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
