using Netcd.Disk.Files;
using Netcd.Platform;

namespace Netcd.Disk.Objects;

/// <summary>Keeps each object as a private file. Several machines may share the directory.</summary>
internal sealed class DirectoryObjectStore(string root) : IObjectStore
{
    private const string TemporarySuffix = ".netcd-part";

    /// <summary>The writer of the backup has created it, whereas anybody may own the root.</summary>
    private const string WritersFolder = "bases";

    /// <summary>A temporary file of this age is one that a killed writer has left.</summary>
    private static readonly TimeSpan AbandonedAfter = TimeSpan.FromHours(1);

    private readonly PhysicalFileSystem _files = new();

    public bool TryCreate(string name, ReadOnlyMemory<byte> content) => Guard(() =>
    {
        var path = Path.Combine(root, name);
        var folder = Path.GetDirectoryName(path)!; // It is below the root.
        CreateFolder(folder);
        var temporary = $"{path}.{Random.Shared.NextInt64():x16}{TemporarySuffix}";
        try
        {
            using (var file = _files.Open(temporary, FileOpenMode.CreatePrivate))
            {
                GiveToWriter(temporary);
                file.Write(offset: 0, content.Span);
                file.Sync();
            }

            // Of two writers, only one gets the name. The lock closes the gap between the framework's check and its rename.
            using (_files.TryLockDirectory(folder) ?? throw new IOException($"Another process writes to {folder}."))
            {
                if (File.Exists(path))
                {
                    return false;
                }

                File.Move(temporary, path, overwrite: false);
            }

            _files.SyncDirectory(folder);
            return true;
        }
        finally
        {
            File.Delete(temporary);
        }
    });

    public byte[]? Read(string name) => Guard(() =>
    {
        var path = Path.Combine(root, name);
        if (!_files.FileExists(path))
        {
            return null;
        }

        using var file = _files.Open(path, FileOpenMode.Observe);
        var content = file.Length <= IObjectStore.ObjectBytesMax
            ? GC.AllocateUninitializedArray<byte>((int)file.Length)
            : throw new IOException($"{path} is too large for an object of netcd.");
        return file.Read(offset: 0, content) == content.Length ? content : throw new IOException($"{path} changed while it was read.");
    });

    public IReadOnlyList<string> List(string folder, string after) => Guard<IReadOnlyList<string>>(() =>
        !_files.DirectoryExists(Path.Combine(root, folder)) ? [] :
        [
            .. Directory.EnumerateFiles(Path.Combine(root, folder), "*", SearchOption.AllDirectories)
                .Select(path => Path.GetRelativePath(root, path).Replace(Path.DirectorySeparatorChar, '/'))
                .Where(name => !name.EndsWith(TemporarySuffix, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0)
                .Order(StringComparer.Ordinal),
        ]);

    public IEnumerable<ListedObject> Scan(string folder, string after) => List(folder, after)
        .Select(name => new ListedObject(name, new FileInfo(Path.Combine(root, name)) is { Exists: true } file ? file.Length : 0));

    public void Delete(string name) => Guard(() =>
    {
        var path = Path.Combine(root, name);
        var folder = Path.GetDirectoryName(path)!; // It is below the root.
        if (Directory.Exists(folder))
        {
            File.Delete(path);
            if (Directory.EnumerateFileSystemEntries(folder).All(IsAbandoned))
            {
                Array.ForEach([.. Directory.EnumerateFiles(folder).Where(IsAbandoned)], File.Delete);
                Directory.Delete(folder);
            }
        }

        return true;
    });

    public void Dispose()
    {
    }

    private void CreateFolder(string folder)
    {
        if (!Directory.Exists(folder) && Path.GetDirectoryName(folder) is { } parent)
        {
            CreateFolder(parent);
            _files.CreateDirectory(folder);
            GiveToWriter(folder);
            _files.SyncDirectory(parent);
        }
    }

    /// <summary>Root's <c>archive verify</c> or <c>archive keep</c> would otherwise leave what the writer cannot read.</summary>
    private void GiveToWriter(string path)
    {
        var writers = Path.Combine(root, WritersFolder);
        if (Environment.IsPrivilegedProcess && Directory.Exists(writers))
        {
            SystemFiles.Current.CopyOwner(writers, path);
        }
    }

    private static bool IsAbandoned(string path) =>
        path.EndsWith(TemporarySuffix, StringComparison.Ordinal) && DateTime.UtcNow - File.GetLastWriteTimeUtc(path) > AbandonedAfter;

    private static T Guard<T>(Func<T> access)
    {
        try
        {
            return access();
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new IOException(denied.Message, denied);
        }
    }
}
