using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend;

/// <summary>The locked <c>db</c> of a stopped etcd 3, which cannot start until this is disposed.</summary>
public sealed class LockedBackend : IDisposable
{
    private readonly IFile _file;

    private LockedBackend(IFile file)
    {
        _file = file;
        Index = BackendSummary.Read(new BoltReader(file)).Index;
    }

    /// <summary>The index of the last entry that the file includes; null if etcd has not written it yet.</summary>
    public ulong? Index { get; }

    /// <summary>Locks the file. Returns null while a server holds the lock.</summary>
    /// <exception cref="DataDirectoryException">The file is truncated or corrupt.</exception>
    public static LockedBackend? TryLock(IFileSystem fileSystem, string path)
    {
        var file = fileSystem.Open(path, FileOpenMode.Edit);
        try
        {
            if (file.TryLock())
            {
                return new LockedBackend(file);
            }
        }
        catch
        {
            file.Dispose();
            throw;
        }

        file.Dispose();
        return null;
    }

    public void Dispose() => _file.Dispose();
}
