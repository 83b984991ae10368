using Netcd.Disk.Reading;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Extends the tail back to an entry. A restart applies only what follows the snapshot, but the WAL has more.</summary>
internal sealed class WalBackfill(AppliedTail tail, DirectoryReader wal, IMemberThreads threads)
{
    /// <summary>Whether an entry is in this member's log. Null if it is too old to tell.</summary>
    public async Task<bool?> ContainsAsync(EntryMark mark)
    {
        if (tail.Contains(mark) is null)
        {
            await threads.Run(() => ExtendTo(mark.Index));
        }

        return tail.Contains(mark);
    }

    private void ExtendTo(ulong first)
    {
        var end = tail.Start;
        var room = tail.FreeBytes;
        if (first <= tail.InheritedIndex || room < tail.BytesMax / 4)
        {
            return; // The tail would not take them, or the next writes would push them out again.
        }

        var entries = new List<Entry>();
        try
        {
            foreach (var entry in wal.ReadRecords().Select(static record => record.Entry).OfType<Entry>())
            {
                // An entry replaces those from its index on.
                var kept = (int)Math.Min(entry.Index - Math.Min(entry.Index, first), (ulong)entries.Count);
                entries.RemoveRange(kept, entries.Count - kept);
                if (entry.Index == first + (ulong)kept && entry.Index <= end.Index)
                {
                    entries.Add(entry);
                    room -= ArchivedEntry.BytesOf(entry);
                    if (room < 0)
                    {
                        return;
                    }
                }
            }
        }
        catch (IOException)
        {
            return; // A segment was purged meanwhile.
        }

        // A log that has a committed entry also has the committed ones before it (Raft §5.3).
        if (entries is [.., var last] && last.Id == end)
        {
            tail.Prepend(entries);
        }
    }
}
