using System.Diagnostics.CodeAnalysis;

namespace Netcd.Mvcc.Leases;

/// <summary>All leases and their attached keys.</summary>
/// <remarks>
/// Written by the driver thread, readable from any thread. The lock is held only to access one lease or to take a snapshot.
/// </remarks>
public sealed class LeaseTable
{
    /// <summary>A lease here, in the leader's clocks and in a snapshot, with the slack of the tables.</summary>
    private const long LeaseMemoryBytes = 400;

    private readonly Lock _gate = new();
    private readonly Dictionary<long, Entry> _leases = [];
    private readonly LeaseSlots _slots = new();
    private long _memoryBytes;

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _leases.Count;
            }
        }
    }

    /// <summary>An estimate of the memory of all leases and of their copies of keys.</summary>
    internal long MemoryBytes => Volatile.Read(ref _memoryBytes);

    public bool TryFind(long id, [NotNullWhen(true)] out Lease? lease)
    {
        lock (_gate)
        {
            lease = _leases.TryGetValue(id, out var entry) ? _slots[entry.Slot] : null;
            return lease is not null;
        }
    }

    /// <summary>Lists all leases, sorted by ID.</summary>
    public IReadOnlyList<Lease> List() => [.. Freeze(withCheckpoints: true).OrderBy(static lease => lease.Id)];

    public int CountKeysOf(long id)
    {
        lock (_gate)
        {
            return _leases.GetValueOrDefault(id)?.Keys?.Count ?? 0;
        }
    }

    /// <summary>Returns about how many bytes <see cref="KeysOf"/> would copy.</summary>
    public long MeasureKeysOf(long id)
    {
        lock (_gate)
        {
            return _leases.GetValueOrDefault(id)?.Keys?.MemoryBytes ?? 0;
        }
    }

    /// <summary>Returns the keys attached to a lease in byte order, or none if the lease does not exist.</summary>
    public IReadOnlyCollection<ReadOnlyMemory<byte>> KeysOf(long id)
    {
        lock (_gate)
        {
            return _leases.GetValueOrDefault(id)?.Keys?.Copy() ?? [];
        }
    }

    /// <summary>Returns the first key of a lease that is not below <paramref name="from"/>, in O(log n). Null if there is none.</summary>
    internal ReadOnlyMemory<byte>? FindKeyFrom(long id, ReadOnlySpan<byte> from)
    {
        lock (_gate)
        {
            return _leases.GetValueOrDefault(id)?.Keys?.FindFrom(from) is { } key ? key : default(ReadOnlyMemory<byte>?);
        }
    }

    internal void Add(Lease lease)
    {
        lock (_gate)
        {
            _leases.Add(lease.Id, new Entry { Slot = _slots.Add(lease) });
            _memoryBytes += LeaseMemoryBytes;
        }
    }

    /// <summary>Removes a lease in constant time, and returns the keys that were attached to it in byte order.</summary>
    internal IEnumerable<ReadOnlyMemory<byte>> Remove(long id)
    {
        lock (_gate)
        {
            if (_leases.Remove(id, out var entry))
            {
                _memoryBytes -= LeaseMemoryBytes + entry.KeyMemoryBytes;
                if (_leases.TryGetValue(_slots[_slots.Count - 1].Id, out var last)) // It fills the gap.
                {
                    _slots[entry.Slot] = _slots[last.Slot];
                    last.Slot = entry.Slot;
                }

                _slots.RemoveLast();
            }

            return entry?.Keys ?? [];
        }
    }

    internal void Checkpoint(long id, long remainingTtlSeconds)
    {
        lock (_gate)
        {
            if (_leases.GetValueOrDefault(id) is { } entry)
            {
                _slots[entry.Slot] = _slots[entry.Slot] with { RemainingTtlSeconds = remainingTtlSeconds };
            }
        }
    }

    /// <summary>Detaches a key from one lease and attaches it to another. ID 0 or an unknown ID means no lease.</summary>
    internal void Move(ReadOnlySpan<byte> key, long from, long to)
    {
        if (from == to)
        {
            return;
        }

        lock (_gate)
        {
            if (_leases.GetValueOrDefault(from) is { } old)
            {
                _memoryBytes -= old.KeyMemoryBytes;
                old.Keys?.Remove(key);
                _memoryBytes += old.KeyMemoryBytes;
            }

            if (_leases.GetValueOrDefault(to) is { } entry)
            {
                _memoryBytes -= entry.KeyMemoryBytes;
                (entry.Keys ??= new LeaseKeys()).Add(key);
                _memoryBytes += entry.KeyMemoryBytes;
            }
        }
    }

    /// <summary>Returns a snapshot of all leases, in no particular order.</summary>
    internal IEnumerable<Lease> Freeze(bool withCheckpoints)
    {
        lock (_gate)
        {
            return _slots.Freeze().Select(
                lease => withCheckpoints || lease.RemainingTtlSeconds == 0 ? lease : lease with { RemainingTtlSeconds = 0 });
        }
    }

    private sealed class Entry
    {
        public int Slot { get; set; }

        /// <summary>Allocated with the first key, since most leases that expire unused have none.</summary>
        public LeaseKeys? Keys { get; set; }

        public long KeyMemoryBytes => Keys?.MemoryBytes ?? 0;
    }
}
