using System.Diagnostics;
using Grpc.Core;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Messages;
using Netcd.SharedSource.Clients;

namespace Netcd.Client.V3.Watching;

/// <summary>One gRPC stream with its watches. It ends with the last of them, and when the client leaves its member. Thread-safe.</summary>
/// <remarks>
/// <para>
/// A shared stream never waits for a reader: a watch whose queue is full moves to a stream of its own, which does. The client chooses the
/// IDs on a shared stream, so that it can send many requests at once. It sends only one until the member has accepted an ID.
/// </para>
/// <para>
/// For example, watch A opens a stream in <see cref="Mode.Probing"/>, and its create request is sent. B and C are added, and their requests
/// wait. The member creates A under the client's ID, so the stream becomes <see cref="Mode.Shared"/>, and sends both requests. Later, B's
/// reader falls behind. B is canceled here, and continues on a new <see cref="Mode.Exclusive"/> stream from the first event that did not
/// fit. When A and C have been removed, this stream closes.
/// </para>
/// <para>
/// Had a proxy created A under an ID of its own, this stream would have become exclusive to A instead, and B and C would each have
/// subscribed again on a new stream.
/// </para>
/// </remarks>
internal sealed class ClientWatchStream
{
    /// <summary>The watch ID of a response to a progress request, and of a refusal.</summary>
    public const long AllWatches = -1;

    /// <summary>Far above the IDs that a proxy would choose.</summary>
    private const long FirstId = 1L << 30;

    /// <summary>A watch has no timeout, and a healthy member passes its checks. So nothing else would end a stream that is stuck.</summary>
    private static readonly TimeSpan FirstResponseTimeout = TimeSpan.FromSeconds(10);

    private readonly object _gate = new();
    private readonly EndpointChannel _channel;
    private readonly FailoverInvoker _invoker;
    private readonly Dictionary<long, WatchSubscription> _watches = [];
    private readonly Queue<long> _creating = []; // The IDs whose requests are sent. Members respond in this order.
    private readonly Queue<long> _unsent = [];
    private RpcStream<WatchResponse>? _stream;
    private ProgressRequests? _progress;
    private long _nextId = FirstId;
    private long _lastRevision; // The highest that a response has shown.
    private Mode _mode;
    private bool _isClosed; // Not a mode: the response that closes a stream is still delivered according to its mode.

    private ClientWatchStream(EndpointChannel channel, FailoverInvoker invoker, string token, bool isShared) =>
        (_channel, _invoker, Token, _mode) = (channel, invoker, token, isShared ? Mode.Probing : Mode.Exclusive);

    private enum Mode
    {
        /// <summary>Takes more watches, but sends one create request at a time, until the endpoint has created a watch.</summary>
        Probing,

        /// <summary>The endpoint uses the IDs that the client chooses, so create requests are sent at once.</summary>
        Shared,

        /// <summary>Carries a single watch, and waits for its reader.</summary>
        Exclusive,
    }

    public string Token { get; }

    private bool IsExclusive => _mode == Mode.Exclusive;

    /// <summary>Opens a stream with its first watch. A failure ends that watch.</summary>
    public static ClientWatchStream Open(
        EndpointChannel channel, FailoverInvoker invoker, string token, bool isShared, WatchSubscription first)
    {
        var stream = new ClientWatchStream(channel, invoker, token, isShared);
        _ = stream.RunAsync(first);
        return stream;
    }

    /// <summary>Returns false if the stream takes no more watches.</summary>
    public bool TryAdd(WatchSubscription subscription)
    {
        lock (_gate)
        {
            if (_isClosed || IsExclusive)
            {
                return false;
            }

            Add(subscription);
            return true;
        }
    }

    /// <summary>Cancels a watch, and ends the stream with its last one.</summary>
    public void Remove(long id)
    {
        lock (_gate)
        {
            Cancel(id);
        }

        DisposeIfClosed();
    }

    public Task RequestProgressAsync() => _stream!.TrySendAsync(ProgressRequests.Message);

    /// <summary>Registers a watch and queues its create request. Skips one that was canceled while it moved to this stream.</summary>
    private void Add(WatchSubscription subscription)
    {
        var id = _nextId++;
        if (subscription.TryAttach(this, id))
        {
            _watches.Add(id, subscription);
            _unsent.Enqueue(id);
            SendRequests();
        }

        _isClosed = _watches.Count == 0;
    }

    private void Cancel(long id)
    {
        if (_watches.Remove(id) && _watches.Count > 0)
        {
            _ = _stream!.TrySendAsync(new WatchRequest { CancelRequest = new() { WatchId = id } });
        }

        _isClosed |= _watches.Count == 0;
    }

    private void DisposeIfClosed()
    {
        if (Volatile.Read(ref _isClosed))
        {
            _stream?.Dispose();
        }
    }

    /// <summary>
    /// Since 3.5.13, etcd reports no progress on a stream while one of its watches starts in the future, even at the next revision. So
    /// those continue in another stream, if others wait for progress.
    /// </summary>
    private void MoveFutureWatches()
    {
        KeyValuePair<long, WatchSubscription>[] future;
        lock (_gate)
        {
            if (!_watches.Values.Any(subscription => subscription.WantsProgress && !subscription.StartsAfter(_lastRevision)))
            {
                return;
            }

            future = [.. _watches.Where(watch => watch.Value.StartsAfter(_lastRevision))];
            foreach (var (id, subscription) in future)
            {
                subscription.Detach(revision: null);
                Cancel(id);
            }
        }

        ClientWatchStream? target = null;
        foreach (var (_, subscription) in future)
        {
            if (target?.TryAdd(subscription) != true)
            {
                target = Open(_channel, _invoker, Token, isShared: true, subscription);
            }
        }
    }

    private void SendRequests()
    {
        while ((_mode == Mode.Shared || _creating.Count == 0) && _unsent.TryDequeue(out var id))
        {
            if (_watches.TryGetValue(id, out var subscription))
            {
                var request = subscription.CreateRequest();
                request.WatchId = IsExclusive ? request.WatchId : id;
                _creating.Enqueue(id);
                _ = _stream!.TrySendAsync(new WatchRequest { CreateRequest = request });
            }
        }
    }

    /// <summary>Adds the first watch before it returns to its caller.</summary>
    private async Task RunAsync(WatchSubscription first)
    {
        Activity.Current = null; // The stream outlives the caller's trace.
        using var silence = new CancellationTokenSource(FirstResponseTimeout, _invoker.Options.Time);
        using var lifetime = CancellationTokenSource.CreateLinkedTokenSource(_invoker.Disposed, _channel.Monitor.Left, silence.Token);
        using var call = new MonitoredCall(monitor: null, isIdempotent: true, CancellationToken.None);
        var failure = new RpcException(new Status(StatusCode.Unavailable, "the member closed the stream"));
        _channel.Monitor.AddWatches(1);
        try
        {
            _stream = new RpcAttempt(_channel, Token, requiresLeader: true, call)
                .Open<WatchResponse>("etcdserverpb.Watch", "Watch", lifetime.Token);
            _progress = new ProgressRequests(_invoker, _stream, FindProgressNeed, MoveFutureWatches);
            lock (_gate)
            {
                Add(first);
            }

            _ = _progress.RunAsync(lifetime.Token);
            while (!Volatile.Read(ref _isClosed) && await _stream.MoveNextAsync(CancellationToken.None).ConfigureAwait(false))
            {
                silence.Dispose();
                await Dispatch(_stream.Current).WaitAsync(lifetime.Token).ConfigureAwait(false);
            }
        }
#pragma warning disable CA1031 // The top of a background task. The watches report the failure.
        catch (Exception caught)
#pragma warning restore CA1031
        {
            failure = silence.IsCancellationRequested ? new RpcException(new Status(StatusCode.Unavailable, "no response to a new watch"))
                : caught as RpcException ?? new RpcException(new Status(StatusCode.Internal, caught.Message, caught));
        }

        if (_progress is null)
        {
            first.End(failure);
        }

        Close(failure);
        await lifetime.CancelAsync().ConfigureAwait(false);
    }

    /// <summary>Returns a task that completes when the next response may be read.</summary>
    private Task Dispatch(WatchResponse response)
    {
        if (response.Events.Count > 0)
        {
            _channel.Monitor.RecordService(term: 0);
        }

        WatchSubscription? subscription;
        lock (_gate)
        {
            var revision = response.Events is [.., var last] ? last.Kv.ModRevision : response.Header?.Revision ?? 0;
            _lastRevision = Math.Max(_lastRevision, revision);
            if (response is { WatchId: AllWatches, Created: false, Canceled: false, Events.Count: 0 })
            {
                DispatchProgress(response);
                return Task.CompletedTask;
            }

            var id = response.Created ? OnCreated(response) : IsExclusive ? _watches.Keys.FirstOrDefault() : response.WatchId;
            if (!_watches.TryGetValue(id, out subscription))
            {
                return Task.CompletedTask;
            }

            if (IsExclusive || !subscription.IsFull || response.Events.Count == 0)
            {
                subscription.Deliver(response);
                return IsExclusive ? subscription.WaitForRoomAsync() : Task.CompletedTask;
            }

            subscription.Detach(response.Events[0].Kv.ModRevision);
            Cancel(id);
        }

        Open(_channel, _invoker, Token, isShared: false, subscription);
        return Task.CompletedTask;
    }

    /// <summary>Returns the ID of the watch that was created or refused.</summary>
    private long OnCreated(WatchResponse response)
    {
        if (!_creating.TryDequeue(out var id))
        {
            return AllWatches;
        }

        if (_mode == Mode.Probing && !response.Canceled)
        {
            _mode = response.WatchId == id ? Mode.Shared : Mode.Exclusive;
            _channel.Watches.CanShare &= _mode == Mode.Shared;
        }

        // An etcd whose refusal has the ID may be older than 3.4.8, and then reads no further request.
        if (!IsExclusive && response.Canceled && response.WatchId == id)
        {
            _channel.Watches.CanShare = false;
            _isClosed = true;
        }

        while (IsExclusive && _unsent.TryDequeue(out var waiting))
        {
            _watches.Remove(waiting, out var subscription);
            subscription?.End(failure: null);
        }

        _isClosed |= _watches.Count == 0;
        SendRequests();
        return id;
    }

    private void DispatchProgress(WatchResponse response)
    {
        var followsPause = _progress!.OnResponse();
        foreach (var subscription in _watches.Values)
        {
            subscription.OnProgress(response, followsPause);
        }
    }

    private ProgressNeed FindProgressNeed()
    {
        lock (_gate)
        {
            return !_watches.Values.Any(static subscription => subscription.WantsProgress) ? ProgressNeed.None
                : _mode == Mode.Shared ? ProgressNeed.FromMember
                : ProgressNeed.FromMemberOrProxy;
        }
    }

    private void Close(RpcException failure)
    {
        lock (_gate)
        {
            _isClosed = true;
            foreach (var subscription in _watches.Values)
            {
                subscription.End(failure);
            }

            _watches.Clear();
        }

        _stream?.Dispose();
        _channel.Monitor.AddWatches(-1);
    }
}
