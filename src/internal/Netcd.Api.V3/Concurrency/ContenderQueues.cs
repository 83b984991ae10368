using Google.Protobuf;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc;
using Netcd.Server.Scheduling;

namespace Netcd.Api.V3.Concurrency;

/// <summary>Keeps one <see cref="ContenderQueue"/> for each name that has subscribers at this member. Thread-safe.</summary>
internal sealed class ContenderQueues(MvccReader store, ResponseHeaders headers, V3Options options, IMemberThreads threads)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<ByteString, (ContenderQueue Queue, int Subscribers)> _byName = [];

    /// <summary>Subscribes to the queue of a name, until the result is disposed of.</summary>
    public Subscription Subscribe(ByteString name, QueueSubscriber subscriber)
    {
        ContenderQueue queue;
        int others;
        lock (_gate)
        {
            (queue, others) = _byName.TryGetValue(name, out var found)
                ? found
                : (new ContenderQueue(store, Contender.RangeOf(name), headers, threads), 0);
            _byName[name] = (queue, others + 1);
        }

        queue.Add(subscriber);
        if (others == 0)
        {
            _ = queue.RunAsync(options.WatchQueueBytesMax);
        }

        return new Subscription(this, name, queue, subscriber);
    }

    private void Unsubscribe(ByteString name, QueueSubscriber subscriber)
    {
        lock (_gate)
        {
            var (queue, count) = _byName[name];
            if (count == 1)
            {
                _byName.Remove(name);
                queue.Close();
            }
            else
            {
                _byName[name] = (queue, count - 1);
                queue.Remove(subscriber);
            }
        }
    }

    internal sealed class Subscription(ContenderQueues queues, ByteString name, ContenderQueue queue, QueueSubscriber subscriber)
        : IDisposable
    {
        /// <inheritdoc cref="ContenderQueue.First"/>
        public Contender First => queue.First;

        public void Dispose() => queues.Unsubscribe(name, subscriber);
    }
}
