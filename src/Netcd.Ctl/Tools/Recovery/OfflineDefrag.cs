using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Implements etcdutl's <c>defrag</c>, which rewrites the <c>db</c> of a stopped member without its free pages.</summary>
internal static class OfflineDefrag
{
    /// <summary>Waits until no member runs on the directory, and then replaces the file atomically.</summary>
    /// <exception cref="CommandException">The file is missing, corrupt or cannot be written.</exception>
    public static async Task RunAsync(string dataDir, Terminal console, TimeSpan lockTimeout = default)
    {
        var files = SourceDirectory.FilesFor(console);
        var reader = new DirectoryReader(files, new DataDirectoryOptions { Path = dataDir });
        var path = reader.Backend;
        var waiting = $"waiting for etcd to close and release its lock on \"{path}\". To defrag a running etcd instance, omit --data-dir.";
        try
        {
            reader.RequireNoRepair();
            if (!files.FileExists(path))
            {
                throw new IOException($"open {path}: no such file or directory");
            }

            // netcd locks the directory, and etcd the file.
            using var netcdLock = await LockAsync(() => files.TryLockDirectory(Path.Combine(dataDir, "member")));
            using var etcdLock = await LockAsync(() => LockedBackend.TryLock(files, path));
            reader.RequireNoRepair(); // The member may have begun one meanwhile.
            using var file = files.Open(path, FileOpenMode.Observe);
            var database = new BoltFile(file);
            var before = file.Length;
            var after = database.IsFromNetcd ? before : database.WriteDefragmented(files, path, etcdLock.Index ?? 0);
            console.Errors.WriteLine($"finished defragmenting directory: {path} had {before} bytes, and has {after}");
        }
        catch (IOException problem)
        {
            throw V3Exit.Fail($"Failed to defragment etcd data[{dataDir}] ({problem.Message})");
        }

        Task<T> LockAsync<T>(Func<T?> tryLock)
            where T : class, IDisposable => FileLockWaiter.AcquireAsync(tryLock, () => console.Note(waiting), lockTimeout);
    }
}
