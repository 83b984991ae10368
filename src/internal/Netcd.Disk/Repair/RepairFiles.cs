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
    private const string KeptPrefix = "damaged-since-";
    private const int NoteBytesMax = 1024 * 1024;

    /// <summary>How long damaged files outlast their repair. They have values that were deleted since.</summary>
    private static readonly TimeSpan AsideAgeMax = TimeSpan.FromDays(7);

    private readonly DirectoryLayout _layout = new(fileSystem, options);
    private volatile bool _keepsBackend;

    /// <summary>Whether there is a note.</summary>
    public bool IsUnfinished => fileSystem.FileExists(NotePath);

    private string NotePath => Path.Combine(_layout.Member, "repair");

    /// <summary>Returns the note of an unfinished repair, or null.</summary>
    /// <remarks>A note that is damaged itself yields the step that is always safe, and nothing else.</remarks>
    public RepairNote? ReadNote()
    {
        if (!fileSystem.FileExists(NotePath))
        {
            return null;
        }

        using var file = fileSystem.Open(NotePath, FileOpenMode.Read);
        var bytes = new byte[Math.Min(file.Length, NoteBytesMax)];
        return RepairNote.Decode(bytes.AsSpan(0, file.Read(offset: 0, bytes)))
            ?? new RepairNote(RepairStep.DropLog, Identity: null, PeerUrls: []);
    }

    public void Write(RepairNote note) => AtomicFile.Replace(fileSystem, NotePath, file => file.Write(offset: 0, note.Encode()));

    /// <summary>Deletes the note if it is at this step.</summary>
    public void Finish(RepairStep step)
    {
        if (ReadNote()?.Step == step)
        {
            fileSystem.DeleteFile(NotePath);
            fileSystem.SyncDirectory(_layout.Member);
        }
    }

    /// <summary>Whether an attempt was within a day of now.</summary>
    public static bool IsRecent(long attemptMs, DateTimeOffset now) => IsWithin(TimeSpan.FromDays(1), attemptMs, now);

    /// <summary>Returns when the last repairs began, in milliseconds since 1970.</summary>
    public IReadOnlyList<long> ListAttempts() => ListTimes(AttemptPrefix);

    /// <summary>Returns the paths of the files that are set aside.</summary>
    public IReadOnlyList<string> ListAside() =>
    [
        .. from directory in (string[])[_layout.Snapshots, _layout.Wal]
           where fileSystem.DirectoryExists(directory)
           from name in fileSystem.List(directory)
           where name.EndsWith(AsideSuffix, StringComparison.Ordinal)
           select Path.Combine(directory, name),
    ];

    /// <summary>Deletes the files that are set aside, a week after the first call that has found their repair finished.</summary>
    public void ExpireAside(DateTimeOffset now)
    {
        if (IsUnfinished || ListAside().Count == 0)
        {
            return;
        }

        if (ListTimes(KeptPrefix) is not [var since, ..])
        {
            MarkerAt(KeptPrefix, now.ToUnixTimeMilliseconds()).Set(value: true);
        }
        else if (!IsWithin(AsideAgeMax, since, now))
        {
            DeleteAside();
        }
    }

    /// <summary>Counts an attempt, and deletes what the one before has set aside. Returns false if there were too many.</summary>
    public bool TryBegin(DateTimeOffset now)
    {
        foreach (var then in ListAttempts().Where(then => !IsRecent(then, now)))
        {
            MarkerAt(AttemptPrefix, then).Set(value: false);
        }

        if (ListAttempts().Count >= AttemptsPerDayMax)
        {
            return false;
        }

        DeleteAside();
        MarkerAt(AttemptPrefix, now.ToUnixTimeMilliseconds()).Set(value: true); // Last, so that a call that fails does not count.
        return true;
    }

    /// <summary>Locks the directory of a member that does not run.</summary>
    public IDisposable Lock() => fileSystem.TryLockDirectory(_layout.Member)
        ?? throw DataDirectoryException.LockedElsewhere(_layout.Member, _layout.FlagOf(_layout.Member));

    /// <summary>Sets <c>db</c> and the snapshots aside.</summary>
    public void SetStateAside() => SetAside(_layout.Snapshots, IsState);

    public void SetLogAside() => SetAside(_layout.Wal, IsSegment);

    /// <summary>Replaces the empty files of a new log with those that were set aside. The note must be back at the step before.</summary>
    public void PutBack()
    {
        foreach (var directory in (string[])[_layout.Snapshots, _layout.Wal])
        {
            foreach (var name in fileSystem.List(directory).Where(static name => IsState(name) || IsSegment(name)))
            {
                fileSystem.DeleteFile(Path.Combine(directory, name));
            }

            fileSystem.SyncDirectory(directory);
            foreach (var path in fileSystem.List(directory).Where(IsAside).Select(name => Path.Combine(directory, name)))
            {
                fileSystem.Rename(path, path[..^AsideSuffix.Length]);
            }

            fileSystem.SyncDirectory(directory);
        }
    }

    /// <summary>Writes a tail as the newest segment, which a start prefers at once. Then sets the others aside.</summary>
    public void ReplaceLog(SoundTail tail, WalMetadata identity)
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

    private MarkerFile MarkerAt(string prefix, long ms) => new(fileSystem, _layout.Member, $"{prefix}{ms}");

    private List<long> ListTimes(string prefix) =>
    [
        .. from name in fileSystem.List(_layout.Member)
           where name.StartsWith(prefix, StringComparison.Ordinal)
           select long.TryParse(name.AsSpan(prefix.Length), CultureInfo.InvariantCulture, out var then) ? then : 0 into then
           where then > 0
           select then,
    ];

    private void DeleteAside()
    {
        foreach (var path in ListAside())
        {
            fileSystem.DeleteFile(path);
        }

        fileSystem.SyncDirectory(_layout.Snapshots);
        fileSystem.SyncDirectory(_layout.Wal);
        ListTimes(KeptPrefix).ForEach(since => MarkerAt(KeptPrefix, since).Set(value: false));
    }

    private static bool IsSegment(string name) => SegmentName.Parse(name) is not null;

    private static bool IsState(string name) => name == BackendFile.Name || SnapshotName.Parse(name) is not null
        || name.EndsWith($"{SnapshotName.Suffix}.{BackendFile.Name}", StringComparison.Ordinal);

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
