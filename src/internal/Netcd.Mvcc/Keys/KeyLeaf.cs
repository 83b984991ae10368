namespace Netcd.Mvcc.Keys;

/// <summary>The addresses of the newest records of up to <see cref="Capacity"/> keys, in key order.</summary>
/// <remarks>
/// The driver thread updates it in place. Readers copy it under a seqlock, and retry if a key is inserted or removed meanwhile.
/// </remarks>
internal sealed class KeyLeaf(byte[] low) : KeyIndexNode(low)
{
    public const int Capacity = 128;

    private readonly long[] _newest = new long[Capacity];
    private int _count;
    private int _sequence; // Seqlock: odd while keys move within the leaf.

    public KeyLeaf(byte[] low, ReadOnlySpan<long> newest)
        : this(low)
    {
        newest.CopyTo(_newest);
        _count = newest.Length;
    }

    /// <summary>The leaf's addresses. Driver thread only.</summary>
    public ReadOnlySpan<long> Newest => _newest.AsSpan(0, _count);

    public override int Count => Volatile.Read(ref _count);

    public bool IsFull => _count == Capacity;

    /// <summary>Points a key's slot to a newer record.</summary>
    public void Set(int slot, long address) => Volatile.Write(ref _newest[slot], address);

    public void Insert(int slot, long address)
    {
        BeginMove();
        _newest.AsSpan(slot, _count - slot).CopyTo(_newest.AsSpan(slot + 1));
        _newest[slot] = address;
        _count++;
        EndMove();
    }

    public void Remove(int slot)
    {
        BeginMove();
        _newest.AsSpan(slot + 1, _count - slot - 1).CopyTo(_newest.AsSpan(slot));
        _count--;
        EndMove();
    }

    /// <summary>Copies a consistent snapshot of the leaf. Any thread.</summary>
    /// <returns>The number of keys copied.</returns>
    public int CopyTo(Span<long> target)
    {
        for (var spin = default(SpinWait); ; spin.SpinOnce())
        {
            var sequence = Volatile.Read(ref _sequence);
            if ((sequence & 1) != 0)
            {
                continue;
            }

            var count = Volatile.Read(ref _count);
            for (var slot = 0; slot < count; slot++)
            {
                target[slot] = Volatile.Read(ref _newest[slot]);
            }

            if (Volatile.Read(ref _sequence) == sequence)
            {
                return count;
            }
        }
    }

    private void BeginMove()
    {
        _sequence++;
        Volatile.WriteBarrier();
    }

    private void EndMove() => Volatile.Write(ref _sequence, _sequence + 1);
}
