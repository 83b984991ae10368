using Netcd.Disk.Files;

namespace Netcd.Disk;

/// <summary>A Boolean that persists across restarts as an empty marker file, which etcd ignores.</summary>
internal sealed class MarkerFile(IFileSystem fileSystem, string directory, string name)
{
    private readonly string _path = Path.Combine(directory, name);

    public bool IsSet => fileSystem.FileExists(_path);

    /// <summary>Creates or deletes the file. Durable on return.</summary>
    public void Set(bool value)
    {
        if (value == IsSet)
        {
            return;
        }

        if (value)
        {
            fileSystem.Open(_path, FileOpenMode.CreatePrivate).Dispose();
        }
        else
        {
            fileSystem.DeleteFile(_path);
        }

        fileSystem.SyncDirectory(directory);
    }
}
