namespace Netcd.Disk.Files;

/// <summary>The kinds of operating system errors that call for different operator actions.</summary>
public enum DiskError
{
    Other,

    /// <summary>The device failed (EIO).</summary>
    InputOutput,

    /// <summary>No space or quota is left (ENOSPC, EDQUOT).</summary>
    Full,

    /// <summary>The file system is mounted read-only (EROFS).</summary>
    ReadOnly,

    /// <summary>Permission was denied (EACCES, EPERM).</summary>
    Denied,

    /// <summary>The path does not exist (ENOENT).</summary>
    NotFound,

    /// <summary>A path component is not a directory, or the path is one (ENOTDIR, EISDIR).</summary>
    WrongKind,

    /// <summary>Another process holds the lock (EWOULDBLOCK).</summary>
    Locked,

    /// <summary>Too many files are open (EMFILE, ENFILE).</summary>
    TooManyOpenFiles,
}
