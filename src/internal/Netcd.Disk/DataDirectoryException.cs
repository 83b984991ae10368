using Netcd.Disk.Files;

namespace Netcd.Disk;

/// <summary>Thrown when the data directory is unusable. The message is one line for the operator.</summary>
/// <param name="path">The directory or file.</param>
/// <param name="problem">What is wrong, as the rest of a sentence that begins with the path.</param>
/// <param name="advice">What to do, as a sentence.</param>
public sealed class DataDirectoryException(string path, string problem, string advice)
    : IOException($"Data directory: {path} {problem}. {advice}")
{
    /// <summary>Wraps a failed operation on a file in the directory.</summary>
    /// <param name="failure">The operating system's error.</param>
    /// <param name="flag">The flag that determines the file's location.</param>
    internal DataDirectoryException(DiskFailedException failure, string flag)
        : this(failure.File, $"cannot be used: {failure.Operation}{DiskFailedException.At(failure.Offset)} failed, {failure.Cause}",
            AdviceOn(failure.Error, flag)) => Damage = Damage.Of(failure);

    public string Path { get; } = path;

    public string Problem { get; } = problem;

    public string Advice { get; } = advice;

    /// <summary>Set if the cause is a damaged or lost file.</summary>
    public Damage? Damage { get; internal init; }

    /// <summary>The <c>db</c> includes entries that the log does not have, so new entries up to its index would be skipped.</summary>
    public static DataDirectoryException BackendAheadOfLog(string path, ulong backendIndex, ulong lastIndex) => new(
        path,
        $"is ahead of the log: it includes entry {backendIndex}, and the log ends at entry {lastIndex}",
        "If it was copied here, put the member's own file back, and restore the copy into a new directory with \"etcdctl snapshot "
            + "restore --skip-hash-check\". If an etcd was killed here, let it catch up with its cluster once, and stop it cleanly. "
            + "Otherwise a part of the log is lost. Run \"netcdctl recover\".")
    {
        Damage = new(DamagedPart.Wal, path, Offset: null, $"it includes entry {backendIndex}, and the log ends at entry {lastIndex}"),
    };

    /// <summary>The v3 writes between the <c>db</c> and the start of the log are in neither.</summary>
    public static DataDirectoryException BackendLost(string path) => BackendDamaged(
        path,
        offset: null,
        "is missing or older than the snapshot beside it, so its v3 data is lost",
        "Use another member or an older backup. To copy only the v2 data, give backup or restore --without-v3.");

    internal static DataDirectoryException BackendDamaged(string path, long? offset, string problem, string advice) =>
        new(path, problem, advice) { Damage = new(DamagedPart.Backend, path, offset, $"it {problem}") };

    internal static DataDirectoryException RepairUnfinished(string path, IReadOnlyList<string> aside) => new(
        path,
        "lacks data, because its member has not finished a repair"
            + (aside.Count == 0 ? "" : $", and has set aside {string.Join(", ", aside)}"),
        "Run the member with its peers until it has caught up, or use the directory of another member. If they are lost for good, "
            + "run \"netcdctl recover\", which finds the newest copy. \"netcdctl repair --salvage --without-peers\" saves this one.");

    internal static DataDirectoryException LockedElsewhere(string path, string flag) =>
        new(path, "is locked by another process", AdviceOn(DiskError.Locked, flag));

    private static string AdviceOn(DiskError error, string flag) => error switch
    {
        DiskError.Denied => $"Run netcd as the owner of the directory, or choose another {flag}.",
        DiskError.ReadOnly => $"Mount the file system writable, or choose another {flag}.",
        DiskError.Full => $"Free some space, or choose another {flag}.",
        DiskError.InputOutput => "Check the device and the kernel's log.",
        DiskError.TooManyOpenFiles => "Raise the limit of open files (ulimit -n).",
        DiskError.WrongKind => $"A part of the path is not a directory; choose another {flag}.",
        DiskError.Locked => $"Stop the etcd or netcd that uses it, or choose another {flag}.",
        _ => $"Choose another {flag}.",
    };
}
