using System.Globalization;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk.Repair;

/// <summary>What repairs keep in a data directory: the note, the recent attempts, and the files of the last damage.</summary>
/// <remarks>Change them only while the directory is locked. Every change is durable on return.</remarks>
public sealed class RepairFiles(IFileSystem fileSystem, DataDirectoryOptions options)
{
    /// <summary>A disk that needs more repairs than this in a day is failing.</summary>
    public const int AttemptsPerDayMax = 5;

    /// <summary>Why a member gives up, and what to do.</summary>
    public const string TooManyAttempts =
        "it has needed too many repairs within a day, so its disk or its memory is failing. Replace the member, or delete "
        + "member/repair-at-* and restart it once the machine is sound";

    internal const string AsideSuffix = ".damaged";
    private const string AttemptPrefix = "repair-at-";
    private const int NoteBytesMax = 1024 * 1024;

    /// <summary>How long after its start a finished repair keeps the damaged files. They have values that were deleted since.</summary>
    private static readonly TimeSpan AsideAgeMax = TimeSpan.FromDays(7);

    private readonly DirectoryLayout _layout = new(fileSystem, options);
    private volatile bool _keepsBackend;

    /// <summary>Whether there is a note.</summary>
    public bool IsUnfinished => fileSystem.FileExists(NotePath);

    internal string NotePath => Path.Combine(_layout.Member, "repair");

    /// <summary>Returns the note of an unfinished repair, or null.</summary>
    /// <remarks>A note that is damaged itself yields the stage that is always safe, and nothing else.</remarks>
    public RepairNote? ReadNote()
    {
        if (!fileSystem.FileExists(NotePath))
        {
            return null;
        }

        using var file = fileSystem.Open(NotePath, FileOpenMode.Read);
        var bytes = new byte[Math.Min(file.Length, NoteBytesMax)];
        return RepairNote.Decode(bytes.AsSpan(0, file.Read(offset: 0, bytes)))
            ?? new RepairNote(RepairStage.DropLog, Identity: null, PeerUrls: []);
    }

    public void Write(RepairNote note) => AtomicFile.Replace(fileSystem, NotePath, file => file.Write(offset: 0, note.Encode()));

    /// <summary>Deletes the note if it is at this stage.</summary>
    public void Finish(RepairStage stage)
    {
        if (ReadNote()?.Stage == stage)
        {
            fileSystem.DeleteFile(NotePath);
            fileSystem.SyncDirectory(_layout.Member);
        }
    }

    /// <summary>Whether an attempt was within a day of now.</summary>
    public static bool IsRecent(long attemptMs, DateTimeOffset now) => IsWithin(TimeSpan.FromDays(1), attemptMs, now);

    /// <summary>Returns when the last repairs began, in milliseconds since 1970.</summary>
    public IReadOnlyList<long> ListAttempts() =>
    [
        .. from name in fileSystem.List(_layout.Member)
           where name.StartsWith(AttemptPrefix, StringComparison.Ordinal)
           select long.TryParse(name.AsSpan(AttemptPrefix.Length), CultureInfo.InvariantCulture, out var then) ? then : 0 into then
           where then > 0
           select then,
    ];

    public bool IsExhausted(DateTimeOffset now) => ListAttempts().Count(then => IsRecent(then, now)) >= AttemptsPerDayMax;

    /// <summary>Returns the paths of the files that are set aside.</summary>
    public IReadOnlyList<string> ListAside() =>
    [
        .. from directory in (string[])[_layout.Snapshots, _layout.Wal]
           where fileSystem.DirectoryExists(directory)
           from name in fileSystem.List(directory)
           where name.EndsWith(AsideSuffix, StringComparison.Ordinal)
           select Path.Combine(directory, name),
    ];

    /// <summary>Deletes the files that are set aside, once their repair is finished and a week old.</summary>
    public void ExpireAside(DateTimeOffset now)
    {
        if (IsUnfinished || ListAside().Count == 0)
        {
            return;
        }

        var attempts = ListAttempts();
        if (attempts.Count == 0)
        {
            // The operator has deleted the attempts. This one dates the files, and is too old to count.
            AttemptAt(now.AddDays(-1).ToUnixTimeMilliseconds()).Set(value: true);
        }
        else if (!attempts.Any(then => IsWithin(AsideAgeMax, then, now)))
        {
            DeleteAside();
        }
    }

    /// <summary>Counts an attempt. Deletes what the last repair has set aside, unless that is unfinished and may need it.</summary>
    public void CountAttempt(DateTimeOffset now)
    {
        if (!IsUnfinished)
        {
            DeleteAside();
        }

        foreach (var then in ListAttempts().Where(then => !IsRecent(then, now)))
        {
            AttemptAt(then).Set(value: false);
        }

        AttemptAt(now.ToUnixTimeMilliseconds()).Set(value: true); // Last, so that a call that fails does not count.
    }

    /// <summary>Call it only if an intact copy is known to exist. Thread-safe.</summary>
    public void DeleteAside()
    {
        foreach (var path in ListAside())
        {
            fileSystem.DeleteFile(path);
            fileSystem.SyncDirectory(Path.GetDirectoryName(path)!); // A file path always has a directory.
        }
    }

    /// <summary>Whether the device now returns the bytes that it could not read. Thread-safe.</summary>
    public bool HasPassed(Damage damage)
    {
        try
        {
            using var file = damage is { UnreadableBytes: > 0 } ? fileSystem.Open(damage.File, FileOpenMode.Uncached) : null;
            return file?.Read(damage.Offset ?? 0, new byte[damage.UnreadableBytes]) is not null;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Locks the directory of a member that does not run.</summary>
    public IDisposable Lock() => fileSystem.TryLockDirectory(_layout.Member)
        ?? throw DataDirectoryException.LockedElsewhere(_layout.Member, _layout.FlagOf(_layout.Member));

    /// <summary>Sets <c>db</c> and the snapshots aside.</summary>
    public void SetStateAside() => SetAside(_layout.Snapshots, IsState);

    public void SetLogAside() => SetAside(_layout.Wal, IsSegment);

    /// <summary>Writes a tail as the newest segment, which a start prefers at once. Then sets the others aside.</summary>
    public void ReplaceLog(IntactTail tail, WalMetadata identity)
    {
        var sequence = fileSystem.List(_layout.Wal).Max(static name => SegmentName.Parse(name)?.Sequence) ?? 0;
        var newest = new SegmentName(sequence + 1, tail.Start.Index).ToString();
        AtomicFile.Replace(fileSystem, Path.Combine(_layout.Wal, newest), file => tail.WriteTo(file, identity));
        SetAside(_layout.Wal, name => name != newest && SegmentName.Parse(name) is not null);
    }

    /// <summary>Decides whether the next received snapshot sets <c>db</c> aside, instead of deleting it. Thread-safe.</summary>
    public void KeepDamagedBackend(bool keeps = true) => _keepsBackend = keeps;

    /// <summary>Keeps the damaged pages of <c>db</c> at an offset. Thread-safe.</summary>
    public void KeepDamagedPages(long offset, byte[] pages) => AtomicFile.Replace(
        fileSystem, Path.Combine(_layout.Snapshots, $"{BackendFile.Name}.{offset}{AsideSuffix}"), file => file.Write(offset: 0, pages));

    /// <summary>Whether a name is that of a whole file that is set aside.</summary>
    internal static bool IsAside(string name) =>
        name.EndsWith(AsideSuffix, StringComparison.Ordinal) && name[..^AsideSuffix.Length] is var own && (IsState(own) || IsSegment(own));

    internal static bool IsSegment(string name) => SegmentName.Parse(name) is not null;

    internal static bool IsState(string name) => name == BackendFile.Name || SnapshotName.Parse(name) is not null
        || name.EndsWith($"{SnapshotName.Suffix}.{BackendFile.Name}", StringComparison.Ordinal);

    internal void SetDamagedBackendAside()
    {
        if (_keepsBackend)
        {
            SetAside(_layout.Snapshots, static name => name == BackendFile.Name);
            _keepsBackend = false;
        }
    }

    private static bool IsWithin(TimeSpan span, long thenMs, DateTimeOffset now) =>
        Math.Abs(now.ToUnixTimeMilliseconds() - (double)thenMs) < span.TotalMilliseconds;

    private MarkerFile AttemptAt(long ms) => new(fileSystem, _layout.Member, $"{AttemptPrefix}{ms}");

    private void SetAside(string directory, Func<string, bool> matches)
    {
        foreach (var path in fileSystem.List(directory).Where(matches).Select(name => Path.Combine(directory, name)))
        {
            if (fileSystem.FileExists(path + AsideSuffix))
            {
                fileSystem.DeleteFile(path); // This repair has made it, before a restart.
            }
            else
            {
                fileSystem.MakePrivate(path);
                fileSystem.Rename(path, path + AsideSuffix);
            }
        }

        fileSystem.SyncDirectory(directory);
    }
}
