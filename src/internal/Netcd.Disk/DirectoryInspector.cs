using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Wire;

namespace Netcd.Disk;

/// <summary>Determines which program wrote a data directory, and whether netcd may use it.</summary>
internal sealed class DirectoryInspector(
    IFileSystem fileSystem,
    DataDirectoryOptions options,
    DirectoryLayout layout,
    SegmentSet segments,
    BackendFile backend)
{
    private const int RecordsToInspect = 16;

    /// <summary>
    /// Returns whether the directory holds a member's WAL. A first segment with only its header is left over from an interrupted
    /// creation: the first save includes a hard state, and nothing is promised to peers before it.
    /// </summary>
    public bool HasMember() => segments.Locked.Count != 1 || segments.Newest.Name != default(SegmentName)
        ? segments.Locked.Count != 0
        : HasMember(segments.Newest.File);

    /// <summary>Returns the same for a WAL that has only its first segment.</summary>
    public static bool HasMember(IFile file)
    {
        var reader = new SegmentReader(file, crc: 0);
        try
        {
            for (var position = 0; reader.Next(); position++)
            {
                var isDurableState = reader.Type == RecordType.State || (reader.Type == RecordType.SnapshotMarker &&
                    SnapshotMarkerCodec.Decode(reader.Data) != EntryId.Zero);
                if (isDurableState || RecordValidator.FindProblem(reader.Type, reader.Data, position) is not null)
                {
                    return true;
                }
            }
        }
        catch (WireFormatException)
        {
            return true; // Let recovery report the problem.
        }

        return reader.Offset == 0 || TailExaminer.Examine(file, reader, hasMarks: false).Verdict == TailVerdict.Damaged;
    }

    /// <summary>
    /// Prevents an existing member from starting as a new one because --wal-dir was omitted or changed, or the WAL was lost.
    /// </summary>
    /// <remarks>The WAL is created before the backend, so a backend without a WAL means that the WAL was lost.</remarks>
    public void CheckWalIsNotMissing()
    {
        var defaultWal = Path.Combine(layout.Member, "wal");
        var isElsewhere = layout.Wal != defaultWal && fileSystem.DirectoryExists(defaultWal) &&
            fileSystem.List(defaultWal).Any(name => SegmentName.Parse(name) is not null);
        var isBackendUsed = backend.Exists
            && (segments.Locked.Count == 0 || backend.Summarize() is { HasKeys: true } or { HasEnforcedUsers: true });
        var snapshot = fileSystem.List(layout.Snapshots).LastOrDefault(name => SnapshotName.Parse(name) is not null);
        var evidence = isElsewhere ? defaultWal
            : snapshot is not null ? Path.Combine(layout.Snapshots, snapshot)
            : isBackendUsed ? backend.FilePath
            : null;
        if (evidence is not null)
        {
            throw new DataDirectoryException(layout.Wal, $"holds no log, but {evidence} belongs to a member that has one",
                "Give the --wal-dir with which the member was started before, or run \"netcdctl recover\".");
        }
    }

    /// <summary>Returns the dialect for a new member: the requested one, or else 3.4.</summary>
    public Dialect ChooseDialect()
    {
        CheckRequestedDialect(backend.FilePath, isEtcd34: backend.Exists);
        return options.Dialect ?? Dialect.Etcd34;
    }

    /// <summary>Detects the dialect of an existing member's directory.</summary>
    public Dialect DetectDialect()
    {
        var isEtcd34 = backend.Exists || HasPaddedFrames();
        CheckRequestedDialect(backend.Exists ? backend.FilePath : layout.Wal, isEtcd34);
        return isEtcd34 ? Dialect.Etcd34 : Dialect.Etcd23;
    }

    /// <summary>Rejects the 2.3 dialect for a 3.4 directory.</summary>
    public void CheckRequestedDialect(string path, bool isEtcd34)
    {
        if (options.Dialect == Dialect.Etcd23 && isEtcd34)
        {
            throw new DataDirectoryException(path, "belongs to etcd 3, and 2.3 would not start with it",
                "Leave out the choice of the 2.3 dialect, or choose another --data-dir.");
        }
    }

    /// <summary>Whether the member leaves v3 data alone. Data that netcd has served is always kept current, or it would be lost.</summary>
    /// <param name="summary">What the backend says.</param>
    /// <param name="hasServed">Whether a netcd has run with the v3 data of this directory.</param>
    public bool LeavesV3DataUntouched(BackendSummary summary, bool hasServed)
    {
        if (!options.LeavesV3DataUntouched || (summary.HasV3Data && (hasServed || summary.IsCheckpoint)))
        {
            return false;
        }

        if (summary.HasV3Data)
        {
            backend.Verify();
        }

        return true;
    }

    /// <summary>Returns whether the WAL has padded frames. Only etcd 3.4 pads them, so in that case a missing backend was lost.</summary>
    private bool HasPaddedFrames()
    {
        var reader = new SegmentReader(segments.Newest.File, crc: null);
        for (var i = 0; i < RecordsToInspect && !reader.HasPadding; i++)
        {
            if (!reader.Next())
            {
                break;
            }
        }

        return reader.HasPadding;
    }
}
