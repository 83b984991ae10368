using Grpc.Core;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Watching;

/// <summary>A watch at one member, with the responses that its reader has yet to take. Disposing it cancels the watch.</summary>
/// <remarks>Thread-safe, for one reader. It never calls its stream while it holds its own lock.</remarks>
internal sealed class WatchSubscription(WatchCreateRequest request, long startRevision) : IDisposable
{
    private const int QueuedBytesMax = 1024 * 1024;
    private const int ObjectBytesPerEvent = 256;

    private ClientWatchStream? _stream;
    private long _id;
    private long _startRevision = startRevision;
    private Queue<(WatchResponse Response, int Bytes)>? _queue; // Null while it is empty, as it is for most watches.
    private long _queuedBytes;
    private WatchResponse? _fragments;
    private TaskCompletionSource<WatchResponse?>? _reader;
    private TaskCompletionSource? _writer;
    private long _reportedRevision;
    private int _progressRequests;
    private bool _isPeeking;
    private bool _isCreated;
    private bool _isEnded;

    /// <summary>Why the stream has ended; null if it has not.</summary>
    public RpcException? Failure { get; private set; }

    /// <summary>A revision up to which no event follows the last response; zero if there is none.</summary>
    /// <remarks>
    /// Before 3.4.25 and 3.5.13, etcd responds to a progress request ahead of events that it has yet to send. So such a response counts
    /// only once the next one has arrived, after a pause and with no event between them.
    /// </remarks>
    public long IdleRevision { get; private set; }

    /// <summary>A revision is never split, so the queue is not full in the middle of one.</summary>
    public bool IsFull => Volatile.Read(ref _queuedBytes) >= QueuedBytesMax && _fragments is null;

    public bool WantsProgress => (request.ProgressNotify || _progressRequests > 0) && _writer is null;

    public WatchCreateRequest CreateRequest() => new(request) { StartRevision = _startRevision };

    /// <summary>Returns false if the watch has ended.</summary>
    public bool TryAttach(ClientWatchStream stream, long id)
    {
        lock (this)
        {
            (_stream, _id) = (_isEnded ? null : stream, id);
            return !_isEnded;
        }
    }

    /// <summary>Stops taking responses from its stream, to go on at a revision; null for its start.</summary>
    public void Detach(long? revision)
    {
        lock (this)
        {
            (_stream, _startRevision, _reportedRevision) = (null, revision ?? _startRevision, 0);
        }
    }

    /// <summary>Returns whether the member has confirmed the watch, and had not reached its start at a revision.</summary>
    public bool StartsAfter(long revision) => _isCreated && _startRevision > revision;

    /// <summary>Requests progress for the reader. Other progress responses are not passed on.</summary>
    public Task RequestProgressAsync()
    {
        Interlocked.Increment(ref _progressRequests);
        return Volatile.Read(ref _stream)?.RequestProgressAsync() ?? Task.CompletedTask;
    }

    /// <summary>Returns the next response; null once the watch has ended and all are read.</summary>
    public ValueTask<WatchResponse?> ReadAsync() => TakeAsync(isPeeking: false);

    /// <summary>Waits for the next response, and leaves it unread.</summary>
    public ValueTask<WatchResponse?> PeekAsync() => TakeAsync(isPeeking: true);

    /// <summary>Completes when the queue is not full.</summary>
    public Task WaitForRoomAsync()
    {
        lock (this)
        {
            return IsFull && !_isEnded
                ? (_writer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task
                : Task.CompletedTask;
        }
    }

    /// <summary>Takes a response of the member, and joins its fragments.</summary>
    public void Deliver(WatchResponse response)
    {
        lock (this)
        {
            if (_stream is null || _isEnded)
            {
                return;
            }

            response.WatchId = response.WatchId == _id ? request.WatchId : response.WatchId;
            if (response.Created && _isCreated)
            {
                // The watch has moved. After a refusal, perhaps of an old token, its reader creates it again.
                if (response.Canceled)
                {
                    End(failure: null);
                }

                return;
            }

            _isCreated = true;
            if (response.Canceled || response.CompactRevision != 0)
            {
                Enqueue(response);
                End(failure: null);
                return;
            }

            (_reportedRevision, IdleRevision) = (0, 0);
            _fragments?.Events.AddRange(response.Events);
            _fragments ??= response;
            if (!response.Fragment)
            {
                _fragments.Fragment = false;
                Enqueue(_fragments);
                _fragments = null;
            }
        }
    }

    /// <summary>Takes the response to a progress request, which is for all watches of the stream.</summary>
    public void OnProgress(WatchResponse response, bool followsPause)
    {
        lock (this)
        {
            if (!_isCreated || _isEnded || _stream is null)
            {
                return;
            }

            if (Volatile.Read(ref _progressRequests) > 0)
            {
                Interlocked.Decrement(ref _progressRequests);
                Enqueue(response.Clone());
            }
            else if (followsPause)
            {
                (IdleRevision, _reportedRevision) = (Math.Max(IdleRevision, _reportedRevision), response.Header.Revision);
            }
        }
    }

    /// <summary>Ends the watch after the responses that are queued.</summary>
    public void End(RpcException? failure)
    {
        lock (this)
        {
            if (!_isEnded)
            {
                (_isEnded, Failure, _fragments) = (true, failure, null);
                _reader?.SetResult(null);
                _writer?.SetResult();
                (_reader, _writer) = (null, null);
            }
        }
    }

    public void Dispose()
    {
        (ClientWatchStream? Stream, long Id) place;
        lock (this)
        {
            End(failure: null);
            place = (_stream, _id);
            (_stream, _queue) = (null, null);
        }

        place.Stream?.Remove(place.Id);
    }

    private void Enqueue(WatchResponse response)
    {
        if (_reader is null || _isPeeking)
        {
            var bytes = response.CalculateSize() + ((response.Events.Count + 1) * ObjectBytesPerEvent);
            (_queue ??= new()).Enqueue((response, bytes));
            _queuedBytes += bytes;
        }

        _reader?.SetResult(response);
        _reader = null;
    }

    private ValueTask<WatchResponse?> TakeAsync(bool isPeeking)
    {
        lock (this)
        {
            if (_queue is null)
            {
                _isPeeking = isPeeking;
                return _isEnded ? default : new((_reader = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task);
            }

            var (response, bytes) = _queue.Peek();
            if (!isPeeking)
            {
                _queue.Dequeue();
                _queue = _queue.Count > 0 ? _queue : null;
                _queuedBytes -= bytes;
            }

            if (!IsFull)
            {
                _writer?.SetResult();
                _writer = null;
            }

            return new(response);
        }
    }
}
