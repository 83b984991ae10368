using System.Diagnostics.CodeAnalysis;
using Netcd.Api.V3.Messages;
using Netcd.Server.Scheduling;

namespace Netcd.Api.V3.Concurrency;

/// <summary>The unsent responses of an Observe call. A client that lags by more than the limit loses the oldest. Thread-safe.</summary>
internal sealed class ElectionObserver(long bytesMax, IMemberThreads threads) : QueueSubscriber(threads)
{
    private const int ResponseOverheadBytes = 256;

    private readonly Lock _gate = new();
    private readonly Queue<LeaderResponse> _unsent = [];
    private long _bytes;
    private KeyValue? _last;

    /// <summary>Queues a response, unless it repeats the last one.</summary>
    public void Offer(LeaderResponse response)
    {
        lock (_gate)
        {
            if (_last?.ModRevision == response.Kv.ModRevision && _last.Key == response.Kv.Key)
            {
                return;
            }

            _last = response.Kv;
            _bytes += SizeOf(response);
            while (_bytes > bytesMax && _unsent.TryDequeue(out var dropped))
            {
                _bytes -= SizeOf(dropped);
            }

            _unsent.Enqueue(response);
        }

        Wake();
    }

    public bool TryTake([NotNullWhen(true)] out LeaderResponse? response)
    {
        lock (_gate)
        {
            _bytes -= _unsent.TryDequeue(out response) ? SizeOf(response) : 0;
            return response is not null;
        }
    }

    private static long SizeOf(LeaderResponse response) => response.Kv.Key.Length + response.Kv.Value.Length + ResponseOverheadBytes;
}
