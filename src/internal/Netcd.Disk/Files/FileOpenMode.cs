namespace Netcd.Disk.Files;

/// <summary>How a file is opened, and the permissions with which it is created.</summary>
public enum FileOpenMode
{
    /// <summary>Opens an existing file for reading.</summary>
    Read,

    /// <summary>Opens an existing file for reading even if it is locked. A running member may keep writing to it.</summary>
    Observe,

    /// <summary>Like <see cref="Observe"/>, but reads from the device and not from the page cache, where the system can.</summary>
    Uncached,

    /// <summary>Opens an existing file for reading and writing.</summary>
    Edit,

    /// <summary>Creates or truncates a file that only the owner may read (mode 0600).</summary>
    CreatePrivate,

    /// <summary>Creates or truncates a file that everyone may read, subject to the umask (mode 0666).</summary>
    CreateShared,
}
