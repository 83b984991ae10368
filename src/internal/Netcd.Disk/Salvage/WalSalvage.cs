using System.Buffers;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;

namespace Netcd.Disk.Salvage;

/// <summary>The intact records of a damaged log. An entry that is lost becomes an empty one, so that all others keep their index.</summary>
internal sealed class WalSalvage
{
    /// <summary>The empty entries of a gap are in memory.</summary>
    private const ulong GapEntriesMax = 10_000_000;

    private readonly IFileSystem _fileSystem;
    private readonly DirectoryLayout _layout;
    private readonly List<string> _segments;
    private readonly SnapshotFile? _snapshot;
    private readonly List<Entry> _entries = [];
    private readonly List<SalvageLoss> _skipped = [];
    private WalMetadata? _metadata;
    private HardState _state;
    private bool _markerHasMembers;

    public WalSalvage(IFileSystem fileSystem, DirectoryLayout layout)
    {
        _fileSystem = fileSystem;
        _layout = layout;
        _snapshot = Remains.OpenSnapshot(fileSystem, layout.Snapshots);
        _segments = [.. fileSystem.List(layout.Wal).Where(static name => SegmentName.Parse(name) is not null)];
        var first = _segments.FindLastIndex(name => SegmentName.Parse(name)?.Index <= Start.Index);
        foreach (var record in new DamagedLog(fileSystem, [.. _segments.Skip(first).Select(name => Path.Combine(layout.Wal, name))]).Read())
        {
            Accept(record);
        }
    }

    /// <summary>The newest intact snapshot.</summary>
    public EntryId Start => _snapshot?.Metadata.Id ?? EntryId.Zero;

    /// <summary>Returns the log without gaps, up to an entry that <c>db</c> includes at least, and what it lacks.</summary>
    /// <param name="backendIndex">That entry.</param>
    /// <param name="sole">The only member that <c>db</c> lists. It replaces what the first records said.</param>
    /// <param name="clusterOf">Returns the ID of the cluster that a member bootstraps alone.</param>
    /// <returns>Null if nothing shows whose log it is, or if too much of it is lost.</returns>
    public (RecoveredState Log, List<SalvageLoss> Losses)? Complete(
        ulong backendIndex, (MemberId Id, byte[] Json)? sole, Func<MemberId, ClusterId> clusterOf)
    {
        var commit = Math.Max(Math.Max(_state.Commit, Start.Index), backendIndex);
        var self = _metadata?.Member ?? sole?.Id ?? (_snapshot?.Metadata is { Voters: [var voter], Learners: [] } ? voter : null);
        if (self is not { } member || commit - Start.Index > (ulong)_entries.Count + GapEntriesMax)
        {
            return null;
        }

        var entries = new List<Entry>();
        var losses = new List<SalvageLoss>(_skipped);
        var metadata = _metadata ?? new WalMetadata(member, clusterOf(member));
        if (_metadata is null)
        {
            losses.Add(new SalvageLoss(_layout.Wal, $"the cluster's ID is lost, and is now {metadata.Cluster}"));
        }

        var last = Start;
        if (_snapshot is null && _entries is not [{ Index: 1 }, ..] && sole is var (id, json) && id == member)
        {
            entries.Add(AdditionOf(id, json));
            last = entries[0].Id;
        }

        foreach (var entry in _entries)
        {
            FillBefore(entry.Index);
            entries.Add(entry);
            last = entry.Id;
        }

        FillBefore(commit + 1);
        var state = last.Term > _state.Term ? new HardState(last.Term, MemberId.None, commit) : _state;
        var snapshot = _snapshot;
        return (
            new RecoveredState(
                metadata, snapshot?.Metadata, snapshot is null ? null : () => snapshot.ReadData(_fileSystem),
                state with { Commit = commit }, entries),
            losses);

        void FillBefore(ulong index)
        {
            if (last.Index + 1 < index)
            {
                var gap = last.Index + 2 == index ? $"entry {index - 1} is" : $"the entries {last.Index + 1} to {index - 1} are";
                var effect = index - 1 <= backendIndex ? "v2 writes there are lost, and db has the v3 writes"
                    : "the writes there are lost, so later ones may get other revisions and results";
                losses.Add(new SalvageLoss(_layout.Wal, $"{gap} dropped: {effect}") { Entries = (last.Index + 1, index - 1) });
            }

            while (last.Index + 1 < index)
            {
                last = new EntryId(Math.Max(last.Term, 1), last.Index + 1);
                entries.Add(new Entry { Type = EntryType.Normal, Id = last });
            }
        }
    }

    /// <summary>Writes a log as one new segment, which recovery prefers at once.</summary>
    /// <param name="log">The log.</param>
    /// <param name="folded">Replaces the log's first entries. Its file counts only once the segment has its marker.</param>
    public void Write(RecoveredState log, SalvageSnapshot? folded)
    {
        var newest = Path.Combine(_layout.Wal, _segments[^1]);
        var snapshot = folded?.Metadata ?? log.Snapshot;
        var start = snapshot?.Id ?? EntryId.Zero;
        if (folded is not null)
        {
            SnapshotWriter.Write(_fileSystem, _layout.Snapshots, folded.Metadata, Dialect.Etcd34, folded.WriteData, timed: null);
            _fileSystem.CopyAccess(newest, Path.Combine(_layout.Snapshots, SnapshotName.Format(start)));
        }

        var name = new SegmentName(SegmentName.Parse(_segments[^1])!.Value.Sequence + 1, start.Index); // Only valid names are listed.
        AtomicFile.Replace(_fileSystem, Path.Combine(_layout.Wal, name.ToString()), file =>
        {
            _fileSystem.CopyAccess(newest, file.Path);
            var members = folded?.MarkerHasMembers ?? _markerHasMembers ? snapshot : null;
            var state = log.State with { Commit = Math.Max(log.State.Commit, start.Index) };
            DamagedLog.Write(file, log.Metadata, start, members, log.Entries, state);
        });
    }

    /// <summary>Renames the segments that <see cref="Write"/> has replaced.</summary>
    public void SetOldAside()
    {
        foreach (var path in _segments.Select(old => Path.Combine(_layout.Wal, old)))
        {
            _fileSystem.Rename(path, path + SegmentSet.BrokenSuffix);
        }

        _fileSystem.SyncDirectory(_layout.Wal);
    }

    private static Entry AdditionOf(MemberId member, byte[] json)
    {
        var data = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(data, new ConfChange { Type = ConfChangeType.AddMember, Member = member, Context = json });
        return new Entry { Type = EntryType.ConfChange, Id = new EntryId(Term: 1, Index: 1), Data = data.WrittenMemory };
    }

    private void Accept(object record)
    {
        switch (record)
        {
            case DamagedLog.Gap(var segment, var start, var end) when start < end:
                var first = DamagedEntry.Describe(segment, start) is { } guess ? $"; the first looks like {guess}" : "";
                _skipped.Add(new SalvageLoss(segment.Path, $"the records between byte {start} and byte {end} are dropped{first}"));
                break;
            case WalMetadata metadata:
                _metadata = metadata;
                break;
            case HardState state:
                _state = state;
                break;
            case DamagedLog.Marker marker when marker.Snapshot == Start:
                _markerHasMembers = marker.HasMembers;
                break;
            case Entry entry:
                var kept = _entries.FindLastIndex(earlier => earlier.Index < entry.Index) + 1;
                _entries.RemoveRange(kept, _entries.Count - kept); // A new leader overwrote the end of the log (Raft §5.3).
                _entries.AddRange(entry.Index > Start.Index ? [entry] : []);
                break;
        }
    }
}
