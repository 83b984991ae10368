using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Simulation.Running;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Disk;

/// <summary>The disk of one process. Syncs take time, and the power can fail during any operation.</summary>
/// <param name="files">The disk's content.</param>
/// <param name="process">The process that waits for the disk.</param>
/// <param name="random">Draws the sync durations.</param>
/// <param name="settings">The disk's latency and fault state.</param>
internal sealed class SimulatedDisk(MemoryFileSystem files, SimulatedProcess process, SimulationRandom random, DiskSettings settings)
    : IFileSystem
{
    private int _operationsLeft;
    private Action? _onPowerFailure;

    public MemoryFileSystem Files => files;

    /// <summary>Schedules a power failure during a future operation.</summary>
    /// <param name="operations">The number of operations until then; at least 1.</param>
    /// <param name="onPowerFailure">Called at the failure. That operation and all later ones fail.</param>
    public void FailPowerAfter(int operations, Action onPowerFailure) =>
        (_operationsLeft, _onPowerFailure) = (operations, onPowerFailure);

    public IFile Open(string path, FileOpenMode use)
    {
        BeginOperation(path);
        return new SimulatedFile(this, files.Open(path, use));
    }

    public bool FileExists(string path) => files.FileExists(path);

    public bool DirectoryExists(string path) => files.DirectoryExists(path);

    public void CreateDirectory(string path)
    {
        BeginOperation(path);
        files.CreateDirectory(path);
    }

    public IReadOnlyList<string> List(string path)
    {
        BeginOperation(path);
        return files.List(path);
    }

    public void Rename(string from, string to)
    {
        BeginOperation(from);
        files.Rename(from, to);
    }

    public void DeleteFile(string path)
    {
        BeginOperation(path);
        files.DeleteFile(path);
    }

    public IDisposable? TryLockDirectory(string path) => files.TryLockDirectory(path);

    public void SyncDirectory(string path)
    {
        BeginOperation(path);
        process.WaitForDisk(SyncTime());
        files.SyncDirectory(path);
    }

    private void BeginOperation(string path)
    {
        if (!process.IsDead && _operationsLeft > 0 && --_operationsLeft == 0)
        {
            _onPowerFailure!(); // Set together with the count.
        }

        if (process.IsDead)
        {
            throw new DiskFailedException(path, "use", offset: null, DiskError.Other, "the power failed");
        }
    }

    private TimeSpan SyncTime() => settings.SyncTime(random);

    private sealed class SimulatedFile(SimulatedDisk disk, IFile file) : IFile
    {
        private int _writtenBytes; // Since the last sync.

        public string Path
        {
            get => file.Path;
            set => file.Path = value;
        }

        public long Length => file.Length;

        public int Read(long offset, Span<byte> buffer) => file.Read(offset, buffer);

        public void Write(long offset, ReadOnlySpan<byte> data)
        {
            disk.BeginOperation(Path);
            _writtenBytes += data.Length;
            try
            {
                disk.Settings.Bug.OnWrite(file, offset, data);
            }
            catch (DiskFailedException failure) when (failure.Error == DiskError.Full)
            {
                disk.Settings.CountFailedWrite();
                throw;
            }
        }

        public void SetLength(long length)
        {
            disk.BeginOperation(Path);
            file.SetLength(length);
        }

        public void Sync()
        {
            disk.BeginOperation(Path);
            disk.Files.DeferredSyncs = disk.Process.DeferredSyncs;
            disk.Settings.Bug.OnSync(disk, file, _writtenBytes);
            disk.Files.DeferredSyncs = null;
            _writtenBytes = 0;
            disk.WaitForSync();
        }

        public bool TryLock() => file.TryLock();

        public void Dispose() => file.Dispose();
    }

    internal DiskSettings Settings => settings;

    internal SimulatedProcess Process => process;

    private void WaitForSync() => process.WaitForDisk(SyncTime());
}
