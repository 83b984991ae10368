using Netcd.Client.V3.Keys;

namespace Netcd.Client.V3.Updates;

/// <summary>Lets one client's updates of a key take turns, in the order of their arrival. Thread-safe.</summary>
/// <remarks>
/// A turn only avoids conflicts; it is the transaction that makes an update atomic. So a turn that stalls can release all who wait
/// behind it. An update function that is slow, or that updates its own key, then blocks nobody for long, and in an outage the updates
/// time out together instead of one after another.
/// </remarks>
internal sealed class UpdateQueue(TimeProvider time)
{
    public static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(1);

    /// <summary>The last turn of each key that has one. It has an entry only while a call is in progress.</summary>
    private readonly Dictionary<V3Bytes, Task<bool>> _last = [];

    public int KeyCount
    {
        get
        {
            lock (_last)
            {
                return _last.Count;
            }
        }
    }

    /// <summary>Waits for the earlier turns of some keys.</summary>
    /// <param name="keys">The keys to wait for.</param>
    /// <param name="claimed">Those of them whose later updates must wait for this one.</param>
    /// <param name="cancellationToken">Gives up the place. The updates behind it keep their order.</param>
    public async Task<Turn> WaitAsync(IEnumerable<V3Bytes> keys, V3Bytes[] claimed, CancellationToken cancellationToken)
    {
        var turn = new Turn(this, claimed, time);
        Task<bool[]> stalls;
        lock (_last)
        {
            stalls = Task.WhenAll(keys.Select(_last.GetValueOrDefault).OfType<Task<bool>>());
            Array.ForEach(claimed, key => _last[key] = turn.Ended);
        }

        var beginning = BeginAsync();
        try
        {
            await beginning.WaitAsync(cancellationToken).ConfigureAwait(false);
            return turn;
        }
        catch (OperationCanceledException)
        {
            _ = beginning.ContinueWith(_ => turn.Dispose(), TaskScheduler.Default);
            throw;
        }

        async Task BeginAsync()
        {
            if ((await stalls.ConfigureAwait(false)).Contains(true))
            {
                turn.End(hasStalled: true);
            }

            turn.Renew();
        }
    }

    /// <summary>The right to update some keys without competing with the client's other updates. Disposing passes it on.</summary>
    public sealed class Turn : IDisposable
    {
        private readonly TaskCompletionSource<bool> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly UpdateQueue _queue;
        private readonly V3Bytes[] _keys;
        private readonly ITimer _stall;

        public Turn(UpdateQueue queue, V3Bytes[] keys, TimeProvider time)
        {
            (_queue, _keys) = (queue, keys);
            _stall = time.CreateTimer(_ => End(hasStalled: true), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        /// <summary>Completes with whether the turn has stalled.</summary>
        public Task<bool> Ended => _ended.Task;

        public bool Covers(IEnumerable<V3Bytes> keys) => !Ended.IsCompleted && keys.All(_keys.Contains);

        /// <summary>Starts the time until the turn counts as stalled.</summary>
        public void Renew() => _stall.Change(StallLimit, Timeout.InfiniteTimeSpan);

        public void End(bool hasStalled)
        {
            lock (_queue._last)
            {
                foreach (var key in _keys.Where(key => _queue._last.GetValueOrDefault(key) == Ended))
                {
                    _queue._last.Remove(key);
                }

                _ended.TrySetResult(hasStalled);
            }
        }

        public void Dispose()
        {
            _stall.Dispose();
            End(hasStalled: false);
        }
    }
}
