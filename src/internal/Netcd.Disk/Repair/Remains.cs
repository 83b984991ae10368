using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;

namespace Netcd.Disk.Repair;

/// <summary>What can still be read in a damaged data directory. It changes nothing.</summary>
public sealed class Remains : IDisposable
{
    private readonly IFileSystem _fileSystem;
    private readonly DirectoryLayout _layout;
    private readonly List<LockedSegment> _segments = [];
    private readonly List<EntryId> _markers = [];
    private readonly List<Entry> _confChanges = [];

    public Remains(IFileSystem fileSystem, DataDirectoryOptions options)
    {
        _fileSystem = fileSystem;
        _layout = new DirectoryLayout(fileSystem, options);
        try
        {
            foreach (var name in List(_layout.Wal))
            {
                if (SegmentName.Parse(name) is { } segment)
                {
                    _segments.Add(new LockedSegment(segment, fileSystem.Open(Path.Combine(_layout.Wal, name), FileOpenMode.Read)));
                    Scan(new TolerantFile(_segments[^1].File));
                }
            }
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Null if the head of no segment is readable.</summary>
    public WalMetadata? Identity { get; private set; }

    /// <summary>The readable configuration changes. Some may be missing, and some may never have been committed.</summary>
    public IReadOnlyList<Entry> ConfChanges => _confChanges;

    /// <summary>Whether the last start had <c>--force-new-cluster</c>, so that the former peers are none.</summary>
    public bool WasForced => new MemberMarkers(_fileSystem, _layout.Member).Forced.IsSet;

    public string WalPath => _layout.Wal;

    /// <summary>Whether the WAL's directory has segments, in use or set aside. Otherwise it is the wrong one, or not mounted.</summary>
    public bool HasLog => _segments.Count > 0 || HasLogAside;

    public bool HasLogAside => List(_layout.Wal).Any(RepairFiles.IsAside);

    /// <summary>Whether a repair has taken any file away.</summary>
    public bool HasFilesAside => HasLogAside || List(_layout.Snapshots).Any(RepairFiles.IsAside);

    /// <summary>Whether the log has a readable term or entry. A new one has neither until its member has heard all voters.</summary>
    public bool IsLogUsed { get; private set; }

    /// <summary>Returns the index and the data of the newest sound snapshot, or null.</summary>
    public (ulong Index, IEnumerable<ReadOnlyMemory<byte>> Data)? FindSnapshot() =>
        OpenSnapshot() is var (_, snapshot) ? (snapshot.Metadata.Id.Index, snapshot.ReadData(_fileSystem)) : null;

    /// <summary>Returns the last entry and the members of the newest sound snapshot, or null.</summary>
    public SnapshotMetadata? FindSnapshotMetadata() => OpenSnapshot()?.File.Metadata;

    /// <summary>Returns the members that <c>db</c> and the newest sound snapshot name, as far as they can be read.</summary>
    public IReadOnlyList<(string Path, IReadOnlyList<MemberId> Members)> ListStates()
    {
        var backend = Path.Combine(_layout.Snapshots, BackendFile.Name);
        List<(string Path, IReadOnlyList<MemberId> Members)> states = [(backend, new DamagedBackend(_fileSystem, backend).ListMembers())];
        if (OpenSnapshot() is var (path, snapshot))
        {
            states.Add((path, [.. snapshot.Metadata.Voters, .. snapshot.Metadata.Learners]));
        }

        return states.FindAll(static state => state.Members.Count > 0);
    }

    /// <summary>
    /// Returns the oldest snapshot marker from which the log is sound to its end, or null. From <see cref="EntryId.Zero"/>, the log
    /// alone rebuilds the state. Otherwise, the older it is, the further behind a peer may be that supplies the state.
    /// </summary>
    /// <param name="bytesMax">More log than this is read only if no later marker will do.</param>
    public EntryId? FindLogStart(long bytesMax)
    {
        var isFromEtcd = new MemberMarkers(_fileSystem, _layout.Member).TakenOver.IsSet;
        var starts = _markers.Distinct().OrderBy(static marker => marker.Index).ToLookup(marker => MeasureFrom(marker) <= bytesMax);
        var damagedFrom = int.MinValue;
        foreach (var start in starts[true].Concat(starts[false].Reverse()))
        {
            // An etcd's db may have data that is in no log, as after "etcdctl migrate".
            if (TryRead(start, ref damagedFrom) is { RestoredIndex: 0 } log && !(start == EntryId.Zero && (isFromEtcd || log.IsFromEtcd)))
            {
                return start;
            }
        }

        return null;
    }

    /// <summary>Returns what follows the damage in the part of the log that a start reads, or null if that is of no use.</summary>
    /// <param name="bytesMax">If its entries take more, it begins at a later snapshot.</param>
    public SoundTail? FindSoundTail(long bytesMax) => SoundTail.Find(
        _segments[Math.Max(0, FirstSegmentOf(_markers.DefaultIfEmpty().MaxBy(static marker => marker.Index)))..], bytesMax);

    public void Dispose() => _segments.ForEach(static segment => segment.Dispose());

    private IReadOnlyList<string> List(string directory) => _fileSystem.DirectoryExists(directory) ? _fileSystem.List(directory) : [];

    private (string Path, SnapshotFile File)? OpenSnapshot()
    {
        foreach (var name in List(_layout.Snapshots).Where(static name => SnapshotName.Parse(name) is not null).Reverse())
        {
            try
            {
                var path = Path.Combine(_layout.Snapshots, name);
                return (path, SnapshotFile.Open(_fileSystem, path));
            }
            catch (IOException failure) when (Damage.Of(failure) is not null)
            {
                // An older one may do.
            }
        }

        return null;
    }

    private int FirstSegmentOf(EntryId start) => _segments.FindLastIndex(segment => segment.Name.Index <= start.Index);

    private long MeasureFrom(EntryId start) => _segments.Skip(FirstSegmentOf(start)).Sum(static segment => segment.File.Length);

    /// <param name="start">The marker.</param>
    /// <param name="damagedFrom">The first segment of a read that met a damaged record. No marker up to there can do better.</param>
    private WalContents? TryRead(EntryId start, ref int damagedFrom)
    {
        if (FirstSegmentOf(start) <= damagedFrom)
        {
            return null;
        }

        var reader = new WalReader(_segments, start);
        try
        {
            var log = reader.Read();
            var commit = log.State.Commit;
            return log.HasMarker && commit >= start.Index && commit <= start.Index + (ulong)log.Entries.Count ? log : null;
        }
        catch (IOException failure) when (Damage.Of(failure) is not null)
        {
            if (!reader.HasGap)
            {
                damagedFrom = FirstSegmentOf(start);
            }

            return null;
        }
    }

    private void Scan(IFile segment)
    {
        var reader = new SegmentReader(segment, crc: null);
        for (var position = 0; reader.Next() && RecordValidator.FindProblem(reader.Type, reader.Data, position) is null; position++)
        {
            IsLogUsed |= reader.Type is RecordType.Entry or RecordType.State;
            if (reader.Type == RecordType.Metadata)
            {
                Identity = WalMetadataCodec.Decode(reader.Data);
            }
            else if (reader.Type == RecordType.SnapshotMarker)
            {
                _markers.Add(SnapshotMarkerCodec.Decode(reader.Data));
            }
            else if (reader.Type == RecordType.Entry && EntryCodec.Decode(reader.Data) is { Type: EntryType.ConfChange } change)
            {
                _confChanges.Add(change);
            }
        }
    }
}
