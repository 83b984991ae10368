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
internal sealed class ProgressRequests : IDisposable
{
    public static readonly WatchRequest Message = new() { ProgressRequest = new WatchProgressRequest() };

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan IntervalMax = TimeSpan.FromHours(1);

    /// <summary>The gRPC proxy of an older etcd crashes at a progress request. It reports the version of the members behind it.</summary>
    private static readonly Version SafeFrom = new(3, 4, 19);

    private readonly FailoverInvoker _invoker;
    private readonly RpcStream<WatchResponse> _stream;
    private readonly Func<ProgressNeed> _findNeed;
    private readonly ITimer _timer;
    private TimeSpan _pause = Interval;
    private long? _respondedAt;
    private bool? _isSafe;

    public ProgressRequests(FailoverInvoker invoker, RpcStream<WatchResponse> stream, Func<ProgressNeed> findNeed)
    {
        (_invoker, _stream, _findNeed) = (invoker, stream, findNeed);
        _timer = invoker.Options.Time.CreateTimer(state => _ = SendAsync(), state: null, Interval, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Records a response. Returns whether the member has had time since the last one to send what it had left.</summary>
    public bool OnResponse()
    {
        var time = _invoker.Options.Time;
        if (_respondedAt is { } last && time.GetElapsedTime(last) < Interval / 2)
        {
            return false;
        }

        (_respondedAt, _pause) = (time.GetTimestamp(), Interval);
        _timer.Change(Interval, Timeout.InfiniteTimeSpan);
        return true;
    }

    public void Dispose() => _timer.Dispose();

    private async Task SendAsync()
    {
        var need = _findNeed();
        if (need == ProgressNeed.FromMemberOrProxy)
        {
            _isSafe ??= await IsSafeAsync().ConfigureAwait(false);

            // Back off while there is no response: a gRPC proxy sends none, and logs each request.
            _pause = _pause * 2 < IntervalMax ? _pause * 2 : IntervalMax;
        }

        _timer.Change(_pause, Timeout.InfiniteTimeSpan);
        if (need == ProgressNeed.FromMember || (need == ProgressNeed.FromMemberOrProxy && _isSafe == true))
        {
            await _stream.TrySendAsync(Message).ConfigureAwait(false);
        }
    }

    /// <summary>Returns null if the member did not respond.</summary>
    private async Task<bool?> IsSafeAsync()
    {
        try
        {
            var status = await new V3MaintenanceClient(_invoker).StatusAsync(CancellationToken.None).ConfigureAwait(false);
            return !Version.TryParse(status.Version, out var version) || version >= SafeFrom;
        }
        catch (Exception failure) when (failure is NetcdV3Exception or ObjectDisposedException)
        {
            return failure.Message == V3Errors.PermissionDenied ? true : null; // Only later releases ask for a permission.
        }
    }
}
