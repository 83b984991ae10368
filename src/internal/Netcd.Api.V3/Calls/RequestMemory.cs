using Netcd.Server.Logging;
using Netcd.Server.Scheduling;

namespace Netcd.Api.V3.Calls;

/// <summary>Limits the total memory of large requests while they are received, decoded and executed. Thread-safe.</summary>
/// <remarks>
/// The size limit alone is not enough: two bytes on the wire can decode to a 100-byte object. A request that does not fit is rejected,
/// not queued, because its unread bytes would block the other streams of its connection.
/// </remarks>
/// <param name="shareBytes">What they may always take.</param>
/// <param name="freeBytes">Measures the free heap. They may take half of it, if that is more.</param>
internal sealed class RequestMemory(long shareBytes, Func<long> freeBytes)
{
    /// <summary>Smaller requests are not counted, so they are never rejected and never contend.</summary>
    private const long SmallBytesMax = 64 * 1024;

    private readonly Budget _budget = new(TimeProvider.System, DedicatedThreads.Instance);
    private readonly Lock _gate = new(); // A request that does not fit must not be counted against another meanwhile.

    public GuardCounters? Guards { get; init; }

    /// <summary>Sets the share to that of the heap, but at least enough for one maximum-size JSON put.</summary>
    public static RequestMemory For(Server.Member member, V3Options options) =>
        new(Math.Max(member.Memory.RequestBytesMax, 6L * options.MessageBytesMax), member.Heap.MeasureFreeForRequests)
        {
            Guards = member.Guards,
        };

    public Share Reserve() => new(this);

    private void Hold(Reservation room, long bytes, bool grows)
    {
        var total = room.Hold(_budget, bytes);
        var limit = total <= shareBytes ? shareBytes : Math.Max(shareBytes, freeBytes() / 2);
        if (!room.KeepIf(_budget, !grows || total <= limit))
        {
            Guards?.Report(Guard.RequestMemory);
            throw bytes > limit ? RpcErrors.RequestNeedsTooMuchMemory(bytes, limit) : RpcErrors.RequestMemoryInUse();
        }
    }

    /// <summary>The memory of one request, initially none.</summary>
    internal sealed class Share(RequestMemory memory) : IDisposable
    {
        private Reservation? _room;
        private long _bytes;
        private bool _isDisposed;

        /// <summary>Does nothing after the call has ended, because a stream's reader may outlive the call.</summary>
        /// <exception cref="Grpc.Core.RpcException">There is not enough free memory.</exception>
        public void Resize(long bytes)
        {
            if (bytes > SmallBytesMax || Volatile.Read(ref _room) is not null)
            {
                using var scope = memory._gate.EnterScope();
                Interlocked.Exchange(ref _room, _room ?? new Reservation()); // First, because Dispose takes no lock while it sees none.
                var counted = bytes > SmallBytesMax && !Volatile.Read(ref _isDisposed) ? bytes : 0;
                memory.Hold(_room, counted, grows: counted > _bytes);
                _bytes = counted;
            }
        }

        public void Dispose()
        {
            Interlocked.Exchange(ref _isDisposed, true);
            Resize(0);
        }
    }
}
