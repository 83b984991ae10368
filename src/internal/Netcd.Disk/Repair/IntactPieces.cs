using Netcd.Disk.Backend;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Files;
using Netcd.Disk.Salvage;
using Netcd.Disk.Segments;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;

namespace Netcd.Disk.Repair;

/// <summary>Reads intact revisions and entries from files that may be damaged elsewhere, or in use. Thread-safe.</summary>
public sealed class IntactPieces(IFileSystem fileSystem, DataDirectoryOptions options)
{
    /// <summary>A result ends with the piece that reaches this size.</summary>
    public const int BytesMax = 4 << 20;

    private readonly DirectoryLayout _layout = new(fileSystem, options);

    private string BackendPath => Path.Combine(_layout.Snapshots, BackendFile.Name);

    /// <summary>Returns the first revisions of a range, from <c>db</c> or else from the one that is set aside.</summary>
    public IReadOnlyList<RevisionCopy> ReadRevisions(RevisionId first, RevisionId last) =>
        new DamagedBackend(fileSystem, BackendPath).Copy(first, last, log: null) is { Count: > 0 } copies
            ? copies
            : new DamagedBackend(fileSystem, BackendPath + RepairFiles.AsideSuffix).Copy(first, last, log: null);

    /// <summary>Like <see cref="ReadRevisions"/>, but also searches the whole WAL for the puts of damaged values.</summary>
    public IReadOnlyList<RevisionCopy> RecoverRevisions(RevisionId first, RevisionId last) =>
        new DamagedBackend(fileSystem, BackendPath).Copy(first, last, new LoggedPuts(fileSystem, ListSegments(firstIndex: 0, suffix: "")));

    /// <summary>Returns the last committed entries of a range that follow each other. Empty if the very last is not among them.</summary>
    /// <remarks>The segments that are set aside may have more.</remarks>
    public IReadOnlyList<Entry> ReadEntries(ulong first, ulong last) =>
        ReadRun(first, last, suffix: "") is { Count: > 1 } entries ? entries : ReadRun(first, last, RepairFiles.AsideSuffix);

    /// <summary>Returns the entries from an index on that a later record commits, with no gap between the two.</summary>
    internal IEnumerable<Entry> ReadCommitted(ulong first, string suffix = "")
    {
        var pending = new List<Entry>();
        foreach (var record in new DamagedLog(fileSystem, ListSegments(first, suffix)).Read())
        {
            switch (record)
            {
                case DamagedLog.Gap:
                    pending.Clear();
                    break;
                case Entry entry:
                    DamagedLog.Append(pending, entry);
                    break;
                case DamagedLog.Marker(var snapshot, _) when !pending.Exists(entry => entry.Id == snapshot):
                    pending.RemoveAll(entry => entry.Index <= snapshot.Index); // A leader's snapshot may have replaced them.
                    break;
                case HardState state:
                    foreach (var committed in pending.Where(entry => entry.Index >= first && entry.Index <= state.Commit))
                    {
                        yield return committed;
                    }

                    pending.RemoveAll(entry => entry.Index <= state.Commit);
                    break;
            }
        }
    }

    private List<Entry> ReadRun(ulong first, ulong last, string suffix)
    {
        if (!ListSegmentNames(suffix).Exists(segment => segment.Index <= last))
        {
            return []; // They are purged.
        }

        var run = new Queue<Entry>();
        var (bytes, end) = (0L, 0UL);
        foreach (var entry in ReadCommitted(first, suffix).Where(entry => entry.Index <= last))
        {
            if (entry.Index != end + 1)
            {
                run.Clear();
                bytes = 0;
            }

            run.Enqueue(entry);
            (bytes, end) = (bytes + EntryCodec.SizeBytes(entry), entry.Index);
            while (bytes > BytesMax && run.Count > 2) // The reader has the last one, and needs another.
            {
                bytes -= EntryCodec.SizeBytes(run.Dequeue());
            }

            if (end == last)
            {
                return [.. run];
            }
        }

        return [];
    }

    private List<SegmentName> ListSegmentNames(string suffix) =>
    [
        .. fileSystem.List(_layout.Wal).Where(name => name.EndsWith(suffix, StringComparison.Ordinal))
            .Select(name => SegmentName.Parse(name[..^suffix.Length])).OfType<SegmentName>(),
    ];

    private List<string> ListSegments(ulong firstIndex, string suffix)
    {
        var segments = ListSegmentNames(suffix);
        var skipped = segments.FindLastIndex(segment => segment.Index <= firstIndex);
        return [.. segments.Skip(skipped).Select(segment => Path.Combine(_layout.Wal, $"{segment}{suffix}"))];
    }
}
