using Netcd.Server.Memory;

namespace Netcd.Api.V3.Calls;

/// <summary>Limits the total memory of large requests while they are received, decoded and executed. Thread-safe.</summary>
/// <remarks>
/// The size limit alone is not enough: two bytes on the wire can decode to a 100-byte object. A request that does not fit is rejected,
/// not queued, because its unread bytes would block the other streams of its connection.
/// </remarks>
internal sealed class RequestMemory(long limitBytes)
{
    /// <summary>Smaller requests are not counted, so they are never rejected and never contend.</summary>
    private const long SmallBytesMax = 64 * 1024;

    private readonly Lock _lock = new();
    private long _reservedBytes;

    /// <summary>Sets the limit to its share of the heap, but at least enough for one maximum-size JSON put.</summary>
    public static RequestMemory For(MemoryBudget memory, V3Options options) =>
        new(Math.Max(memory.RequestBytesMax, 6L * options.MessageBytesMax));

    public Reservation Reserve() => new(this);

    private void Change(long fromBytes, long toBytes)
    {
        if (_reservedBytes - fromBytes + toBytes > limitBytes)
        {
            throw toBytes > limitBytes ? RpcErrors.RequestNeedsTooMuchMemory(toBytes, limitBytes) : RpcErrors.RequestMemoryInUse();
        }

        _reservedBytes += toBytes - fromBytes;
    }

    /// <summary>The memory reserved for one request, initially zero.</summary>
    internal sealed class Reservation(RequestMemory memory) : IDisposable
    {
        private long _bytes;
        private bool _isDisposed;

        /// <summary>
        /// Resizes the reservation. Does nothing after the call has ended, because a stream's reader may outlive the call.
        /// </summary>
        /// <exception cref="Grpc.Core.RpcException">There is not enough free memory.</exception>
        public void Resize(long bytes)
        {
            var counted = bytes > SmallBytesMax ? bytes : 0;
            if (counted == 0 && Volatile.Read(ref _bytes) == 0)
            {
                return;
            }

            lock (memory._lock)
            {
                memory.Change(_bytes, counted);
                Interlocked.Exchange(ref _bytes, counted);
                if (Volatile.Read(ref _isDisposed)) // Checked last, because Dispose takes no lock while it sees no bytes.
                {
                    memory.Change(Interlocked.Exchange(ref _bytes, 0), toBytes: 0);
                }
            }
        }

        public void Dispose()
        {
            Interlocked.Exchange(ref _isDisposed, true);
            Resize(0);
        }
    }
}
