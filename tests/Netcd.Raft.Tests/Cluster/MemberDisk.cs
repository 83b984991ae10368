using Netcd.Raft.Log;

namespace Netcd.Raft.Tests.Cluster;

/// <summary>
/// A member's simulated disk. Entries and changes of term or vote are synced when written. A change of the commit index alone is not
/// synced, so a crash may lose it.
/// </summary>
internal sealed class MemberDisk(MemberSnapshot initial, HardState state, IEnumerable<Entry> entries)
{
    private readonly List<Entry> _entries = [.. entries];
    private HardState _synced = state;
    private HardState _written = state;

    /// <summary>The latest snapshot. The initial one is empty and has index 0.</summary>
    public MemberSnapshot Snapshot { get; private set; } = initial;

    public IReadOnlyList<Entry> Entries => _entries;

    public HardState Synced => _synced;

    /// <summary>Returns the state that a restart would load.</summary>
    public PersistedRaftState Load() => new()
    {
        Snapshot = Snapshot.Id,
        Configuration = Snapshot.Configuration,
        HardState = _written,
        Entries = [.. _entries],
    };

    /// <summary>Saves a write. <paramref name="received"/> is the snapshot that it refers to.</summary>
    public void Save(LogWrite write, MemberSnapshot? received)
    {
        if (received is not null)
        {
            Snapshot = received;
            _entries.Clear();
        }

        if (write.Entries.Count > 0)
        {
            var kept = write.Entries[0].Index - FirstIndex;
            Assert.InRange(kept, 0UL, (ulong)_entries.Count); // Neither a gap nor an overwritten snapshot.
            _entries.RemoveRange((int)kept, _entries.Count - (int)kept);
            _entries.AddRange(write.Entries);
        }

        _written = write.HardState;
        if (write.MustSync)
        {
            _synced = _written;
        }
    }

    /// <summary>Discards unsynced state.</summary>
    public void LosePower() => _written = _synced;

    /// <summary>Whether the entry is durable here, in the log or covered by the snapshot.</summary>
    public bool Holds(EntryId id) =>
        id.Index <= Snapshot.Id.Index || (id.Index <= LastIndex && At(id.Index).Id == id);

    /// <summary>Returns the ID of the entry before <paramref name="index"/>.</summary>
    public EntryId Before(ulong index) => index == FirstIndex ? Snapshot.Id : At(index - 1).Id;

    /// <summary>Durably replaces the entries up to the snapshot's index with the snapshot.</summary>
    public void TakeSnapshot(MemberSnapshot snapshot, HardState state)
    {
        _entries.RemoveRange(0, (int)(snapshot.Id.Index + 1 - FirstIndex));
        Snapshot = snapshot;
        _synced = _written = state; // A commit index below the snapshot's index would be rejected at the next start.
    }

    private ulong FirstIndex => _entries.Count > 0 ? _entries[0].Index : Snapshot.Id.Index + 1;

    private ulong LastIndex => _entries.Count > 0 ? _entries[^1].Index : Snapshot.Id.Index;

    private Entry At(ulong index) => _entries[(int)(index - FirstIndex)];
}
