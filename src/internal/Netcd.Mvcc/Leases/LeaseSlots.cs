namespace Netcd.Mvcc.Leases;

/// <summary>A list of leases in copy-on-write pages, so that a snapshot copies no lease. Not thread-safe.</summary>
internal sealed class LeaseSlots
{
    private const int PageSlots = 512;

    private readonly List<(Lease?[] Slots, long Generation)> _pages = [];
    private long _generation; // A snapshot may share the pages of earlier ones.

    public int Count { get; private set; }

    public Lease this[int slot]
    {
        get => _pages[slot / PageSlots].Slots[slot % PageSlots]!; // Only the slots from Count on are null.
        set => Set(slot, value);
    }

    /// <returns>The slot of the lease.</returns>
    public int Add(Lease lease)
    {
        if (Count == _pages.Count * PageSlots)
        {
            _pages.Add((new Lease?[PageSlots], _generation));
        }

        Set(Count, lease);
        return Count++;
    }

    public void RemoveLast()
    {
        Set(--Count, lease: null);
        if (Count == (_pages.Count - 2) * PageSlots) // One spare page stays.
        {
            _pages.RemoveAt(_pages.Count - 1);
        }
    }

    /// <summary>Returns a snapshot, which any thread may read, repeatedly.</summary>
    public IEnumerable<Lease> Freeze()
    {
        _generation++;
        return _pages.ConvertAll(static page => page.Slots).SelectMany(static slots => slots).OfType<Lease>();
    }

    private void Set(int slot, Lease? lease)
    {
        var (slots, generation) = _pages[slot / PageSlots];
        if (generation != _generation)
        {
            slots = [.. slots];
            _pages[slot / PageSlots] = (slots, _generation);
        }

        slots[slot % PageSlots] = lease;
    }
}
