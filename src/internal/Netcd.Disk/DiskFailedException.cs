using Netcd.Disk.Files;

namespace Netcd.Disk;

/// <summary>Thrown when the operating system fails a file operation. The state on disk is then unknown.</summary>
/// <param name="file">The file or directory.</param>
/// <param name="operation">The operation, as a verb: "write", "sync", ...</param>
/// <param name="offset">The byte offset in the file; null if not applicable.</param>
/// <param name="error">The kind of failure.</param>
/// <param name="cause">The operating system's message.</param>
public sealed class DiskFailedException(string file, string operation, long? offset, DiskError error, string cause)
    : IOException($"Cannot {operation} {file}{At(offset)}: {cause}.{Advice(error)}")
{
    public string File { get; } = file;

    public string Operation { get; } = operation;

    /// <summary>The byte offset in the file; null if not applicable.</summary>
    public long? Offset { get; } = offset;

    /// <summary>How many bytes a read has asked for.</summary>
    public int Bytes { get; init; } = 1;

    public DiskError Error { get; } = error;

    public string Cause { get; } = cause;

    /// <summary>
    /// Whether the disk was merely full, so that the operation can be retried once there is space. Never true for a failed sync or
    /// truncation, after which the content of the disk is unknown.
    /// </summary>
    public bool IsRetryable => Error == DiskError.Full && Operation is not ("sync" or "resize");

    /// <summary>Formats an offset for messages; empty if there is none.</summary>
    internal static string At(long? offset) => offset is null ? "" : $" at byte {offset}";

    private static string Advice(DiskError error) => error switch
    {
        DiskError.Full => " Free some space; a running member resumes automatically, and a stopped one must be restarted.",
        DiskError.ReadOnly => " Mount the file system writable and start the member again.",
        DiskError.InputOutput => " Check the device and the kernel's log before you start the member again.",
        DiskError.Denied => " Run netcd as the owner of its data directory.",
        DiskError.TooManyOpenFiles => " Raise the limit of open files (ulimit -n) and start the member again.",
        _ => "",
    };
}
