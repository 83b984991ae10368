using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Logging;
using Netcd.Server.Options;

namespace Netcd.Server.Startup;

/// <summary>The writes that a member's timeline has after its log.</summary>
/// <param name="Lead">Whether there are any.</param>
/// <param name="Entries">All entries after the commit index. Those that changed nothing are empty.</param>
/// <param name="Problem">Why they are out of reach, or null.</param>
internal sealed record BackupCatchUp(BackupLead Lead, IReadOnlyList<Entry> Entries, string? Problem)
{
    public static readonly BackupCatchUp None = new(BackupLead.None, [], Problem: null);

    /// <summary>A store that is silent for so long counts as down. It may have been at the lost site.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    public static async Task<BackupCatchUp> ReadAsync(
        MemberOptions options, BackupTimelineMarkers markers, PersistedRaftState log, TimeProvider time, ILogger logger)
    {
        if (options.Archive is not { } archive || markers.ListOwn() is not [var history])
        {
            return None;
        }

        ArchiveSpan? newer = null;
        try
        {
            var spans = await UseAsync(
                archive, store => ArchiveSpan.Read(store, store.ListBases().Where(name => name.Chain.TimelineId == history)))
                .WaitAsync(Timeout, time);
            if (spans is not [.., var span] || span.Last.Id.Index <= log.HardState.Commit || IdAt(log, span.Last.Id.Index) == span.Last.Id)
            {
                return None;
            }

            newer = span;
            var reading = archive.ForReading(Timeout, static (_, pause) => Thread.Sleep(pause)) with { Threads = options.Threads };
            var entries = await UseAsync(reading, store => ReadEntries(store, span, log, options.Memory.ReplayBytesMax));
            MemberLog.ForcesWithBackup(logger, entries.Count);
            return new BackupCatchUp(BackupLead.Newer, entries, Problem: null);
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            if (newer is not null)
            {
                return new BackupCatchUp(BackupLead.OutOfReach, [], $"history {history} goes on to {newer.Last}. {failure.Message}");
            }

            MemberLog.ForcesWithoutBackup(logger, failure.Message);
            return None;
        }

        Task<T> UseAsync<T>(ArchiveOptions source, Func<ArchiveStore, T> read) => options.Threads.CallAsync(() =>
        {
            using var store = ArchiveStore.Open(source, time);
            return read(store);
        });
    }

    /// <summary>Returns the log with these entries in place of its uncommitted ones.</summary>
    public PersistedRaftState AppendTo(PersistedRaftState log) => Entries is not [.., var last] ? log : log with
    {
        HardState = last.Term > log.HardState.Term ? new HardState(last.Term, MemberId.None, log.HardState.Commit) : log.HardState,
        Entries = [.. log.Entries.TakeWhile(entry => entry.Index <= log.HardState.Commit), .. Entries],
    };

    private static List<Entry> ReadEntries(ArchiveStore store, ArchiveSpan span, PersistedRaftState log, long roomBytes)
    {
        var commit = log.HardState.Commit;
        var last = IdAt(log, commit) ?? log.Snapshot;
        var entries = new List<Entry>();
        var segments = new SegmentPath(store, span.Chain);
        var path = segments.Find(commit, span.End);
        using var ahead = new ObjectReadAhead(store, path.Select(segments.ObjectOf));
        foreach (var name in path.TakeWhile(name => name.First <= last.Index + 1))
        {
            var segment = ArchiveStore.DecodeSegment(name, ahead.Read(segments.ObjectOf(name).Name));
            if (segment.Entries.Select(static archived => archived.Entry.Id).Prepend(segment.Previous.Id).Any(Contradicts))
            {
                throw new ArchiveException("It has other writes than this member has committed.");
            }

            foreach (var write in segment.Entries.Select(static archived => archived.Entry))
            {
                while (last.Index < write.Index)
                {
                    last = write.Id with { Index = last.Index + 1 };
                    entries.Add(last == write.Id ? write : new Entry { Type = EntryType.Normal, Id = last, Data = default });
                    roomBytes -= ArchivedEntry.BytesOf(entries[^1]);
                    if (roomBytes < 0)
                    {
                        throw new ArchiveException("Its newer writes are too many for this member's memory.");
                    }
                }
            }
        }

        return last == span.Last.Id ? entries : throw new ArchiveException($"It lacks the single writes after entry {last.Index}.");

        bool Contradicts(EntryId id) => id.Index <= commit ? (IdAt(log, id.Index) ?? id) != id : id.Term < IdAt(log, commit)?.Term;
    }

    private static EntryId? IdAt(PersistedRaftState log, ulong index) => index == log.Snapshot.Index ? log.Snapshot
        : index < log.Snapshot.Index || index - log.Snapshot.Index > (ulong)log.Entries.Count ? null
        : log.Entries[(int)(index - log.Snapshot.Index - 1)].Id;
}
