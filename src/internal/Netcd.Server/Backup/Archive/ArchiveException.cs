namespace Netcd.Server.Backup.Archive;

/// <summary>The object store works, but what it has cannot be used: it is damaged, incomplete, or has another key.</summary>
public sealed class ArchiveException(string message) : IOException(message)
{
    /// <summary>Whether the object is intact, and was sealed with another key or with none.</summary>
    public bool HasOtherKey { get; internal init; }
}
