namespace Netcd.Mvcc.Records;

/// <summary>
/// Epoch-based reclamation: tells the driver thread when no reader can still be using something it unlinked. Readers never block and
/// never block the driver; they only delay freeing memory.
/// </summary>
/// <remarks>Readers are counted in two slots. Advancing the epoch sends new readers to the other slot, once that is empty.</remarks>
internal sealed class ReaderEpochs
{
    private readonly int[] _counts = new int[2];
    private int _slot;

    /// <summary>The number of times the epoch has advanced. Driver thread only.</summary>
    public long Epoch { get; private set; }

    /// <summary>The number of active readers.</summary>
    public int Count => Volatile.Read(ref _counts[0]) + Volatile.Read(ref _counts[1]);

    /// <summary>Registers a reader until the result is disposed.</summary>
    public ReadScope Enter()
    {
        while (true)
        {
            var slot = Volatile.Read(ref _slot);
            Interlocked.Increment(ref _counts[slot]);
            if (Volatile.Read(ref _slot) == slot)
            {
                return new ReadScope(this, slot);
            }

            Interlocked.Decrement(ref _counts[slot]); // The epoch advanced in between, so retry.
        }
    }

    /// <summary>Advances the epoch. Driver thread only.</summary>
    /// <returns>False if the other slot still has readers.</returns>
    public bool TryAdvance()
    {
        var other = 1 - _slot;
        if (Volatile.Read(ref _counts[other]) != 0)
        {
            return false;
        }

        Interlocked.Exchange(ref _slot, other);
        Epoch++;
        return true;
    }

    /// <summary>Whether all readers that were active in epoch <paramref name="epoch"/> have finished. Driver thread only.</summary>
    public bool HasDrained(long epoch) => Epoch >= epoch + 2;

    public readonly ref struct ReadScope(ReaderEpochs reads, int slot)
    {
        public void Dispose() => Interlocked.Decrement(ref reads._counts[slot]);
    }
}
