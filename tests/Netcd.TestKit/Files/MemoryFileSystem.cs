using Netcd.Disk;
using Netcd.Disk.Files;

namespace Netcd.TestKit.Files;

/// <summary>An in-memory file system with fault injection. A simulated crash loses unsynced data.</summary>
/// <remarks>Thread-safe. Paths are absolute with forward slashes.</remarks>
public sealed class MemoryFileSystem : IFileSystem
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, MemoryNode> _names = new(StringComparer.Ordinal);
    private readonly Dictionary<string, MemoryNode> _durableNames = new(StringComparer.Ordinal);
    private readonly FaultCounter _operations = new();
    private readonly FaultCounter _reads = new();
    private bool _isFull;
    private int _syncs;

    public MemoryFileSystem()
    {
        _names["/"] = _durableNames["/"] = new MemoryNode(isDirectory: true);
    }

    /// <summary>The number of operations attempted so far, excluding <see cref="Reads"/>.</summary>
    public int Operations => _operations.Count;

    /// <summary>The number of file syncs attempted so far.</summary>
    public int Syncs => Volatile.Read(ref _syncs);

    /// <summary>Called at each file sync, on the syncing thread.</summary>
    public Action<string>? Syncing { get; set; }

    /// <summary>While set, a file sync has no effect until the action that it adds here is called. For a single thread.</summary>
    public List<Action>? DeferredSyncs { get; set; }

    /// <summary>Called before each file read, on the reading thread.</summary>
    public Action? Reading { get; set; }

    /// <summary>Gets the path, offset and length of each read that succeeds.</summary>
    public Action<string, long, int>? OnRead { get; set; }

    /// <summary>Gets the offset and length of each read that is announced.</summary>
    public Action<long, int>? OnPrefetch { get; set; }

    /// <summary>Decides by path, offset and length whether a read needs no wait for the disk. By default none does.</summary>
    public Func<string, long, int, bool>? IsCached { get; set; }

    /// <summary>Whether every read that may not block fails, as on tmpfs.</summary>
    public bool RefusesCachedReads { get; set; }

    public long? PageCacheBytes { get; set; }

    /// <summary>The free space that it reports. No write is limited by it.</summary>
    public long ReportedFreeBytes { get; set; } = long.MaxValue;

    /// <summary>Selects files that cannot grow, as on a disk that is almost full.</summary>
    public Func<string, bool>? HasNoRoomFor { get; set; }

    /// <summary>The number of reads, length queries, existence checks and lock attempts so far.</summary>
    public int Reads => _reads.Count;

    /// <summary>Describes the injected failure, or null if there was none.</summary>
    public string? FailedOperation => _operations.Failed ?? _reads.Failed;

    /// <summary>While true, no file can grow: such a write fails with <see cref="DiskError.Full"/>.</summary>
    public bool IsFull
    {
        get
        {
            lock (_gate)
            {
                return _isFull;
            }
        }

        set
        {
            lock (_gate)
            {
                _isFull = value;
            }
        }
    }

    /// <summary>Fails one operation, counted from 1 starting now. A failing write stores half its data.</summary>
    /// <param name="operation">The number of the operation.</param>
    /// <param name="error">The error to report.</param>
    /// <param name="keepFailing">Whether all later operations of its kind also fail.</param>
    public void FailAt(int operation, DiskError error, bool keepFailing)
    {
        lock (_gate)
        {
            _operations.FailAt(operation, error, keepFailing);
        }
    }

    /// <summary>Fails one of the <see cref="Reads"/>, counted from 1 starting now; 0 for none.</summary>
    public void FailReadAt(int read, DiskError error, bool keepFailing)
    {
        lock (_gate)
        {
            _reads.FailAt(read, error, keepFailing);
        }
    }

    /// <summary>
    /// Returns the file system as the next start would find it after a crash. This instance and its open files are abandoned.
    /// </summary>
    public MemoryFileSystem Crash(CrashKind kind, ulong seed)
    {
        lock (_gate)
        {
            var random = new Random((int)seed);
            var next = new MemoryFileSystem();
            var keepsNames = kind == CrashKind.KillProcess || (kind == CrashKind.TearSectors && random.Next(2) == 0);
            var survivors = new Dictionary<MemoryNode, MemoryNode>();
            foreach (var (path, node) in (keepsNames ? _names : _durableNames).OrderBy(pair => pair.Key, StringComparer.Ordinal))
            {
                next._names[path] = next._durableNames[path] = survivors[node] = node.AfterCrash(kind, random);
            }

            if (kind == CrashKind.KillProcess)
            {
                next.SetDurableNames(_durableNames.Select(pair => (pair.Key, Node:
                    survivors.TryGetValue(pair.Value, out var node) ? node : pair.Value.AfterCrash(kind, random))));
            }

            return next;
        }
    }

    /// <summary>Returns a copy of a file's content, to inspect or corrupt.</summary>
    public byte[] ReadAll(string path)
    {
        lock (_gate)
        {
            return _names[path].Content.ToArray();
        }
    }

    /// <summary>Writes a durable file directly, to simulate corruption or an operator's action.</summary>
    public void WriteAll(string path, ReadOnlySpan<byte> content)
    {
        lock (_gate)
        {
            _names[path] = _durableNames[path] = new MemoryNode(isDirectory: false, content);
        }
    }

    /// <summary>Fails every read of the sector at an offset, until it is written again or the machine crashes.</summary>
    public void BreakSector(string path, long offset)
    {
        lock (_gate)
        {
            _names[path].BadSectors = _names[path].BadSectors.Add(offset - (offset % MemoryNode.SectorBytes));
        }
    }

    /// <summary>Lets all sectors of a file be read again, as when an outage of its storage ends.</summary>
    public void HealSectors(string path)
    {
        lock (_gate)
        {
            _names[path].BadSectors = [];
        }
    }

    internal void CountSync(string path)
    {
        Interlocked.Increment(ref _syncs);
        Syncing?.Invoke(path);
    }

    public IFile Open(string path, FileOpenMode use)
    {
        lock (_gate)
        {
            _operations.CountOrThrow("open", path, offset: null);
            var create = use is FileOpenMode.CreatePrivate or FileOpenMode.CreateShared;
            if (!_names.TryGetValue(path, out var node))
            {
                if (!create || !_names.ContainsKey(Parent(path)))
                {
                    throw FaultCounter.CreateError("open", path, offset: null, DiskError.NotFound);
                }

                _names[path] = node = new MemoryNode(isDirectory: false);
            }
            else if (create)
            {
                node.SetLength(0);
            }

            return new MemoryFile(this, node, path);
        }
    }

    /// <summary>Outermost first.</summary>
    public IReadOnlyList<string> MountPoints { get; set; } = [];

    public IReadOnlyList<string> ListMountPoints(string path) =>
        [.. MountPoints.Where(mount => path.StartsWith(mount, StringComparison.Ordinal))];

    public bool FileExists(string path) => Exists(path, isDirectory: false);

    public long FreeBytes(string directory) => ReportedFreeBytes;

    public long? MeasurePageCache() => PageCacheBytes;

    public bool DirectoryExists(string path) => Exists(path, isDirectory: true);

    public void CreateDirectory(string path)
    {
        lock (_gate)
        {
            if (_names.ContainsKey(path))
            {
                return;
            }

            CreateDirectory(Parent(path));
            _operations.CountOrThrow("create", path, offset: null);
            _names[path] = new MemoryNode(isDirectory: true);
        }
    }

    public IReadOnlyList<string> List(string path)
    {
        lock (_gate)
        {
            _operations.CountOrThrow("list", path, offset: null);
            return [.. _names.Keys.Where(name => name != "/" && Parent(name) == path)
                .Select(name => name[(name.LastIndexOf('/') + 1)..]).Order(StringComparer.Ordinal)];
        }
    }

    public void Rename(string from, string to)
    {
        lock (_gate)
        {
            _operations.CountOrThrow("rename", from, offset: null);
            foreach (var name in _names.Keys.Where(name => name == from || name.StartsWith(from + "/", StringComparison.Ordinal)).ToList())
            {
                _names.Remove(name, out var node);
                _names[to + name[from.Length..]] = node!; // It was listed just above.
            }
        }
    }

    public void DeleteFile(string path)
    {
        lock (_gate)
        {
            _operations.CountOrThrow("delete", path, offset: null);
            _names.Remove(path);
        }
    }

    public IDisposable? TryLockDirectory(string path)
    {
        var file = new MemoryFile(this, _names[path], path);
        return file.TryLock() ? file : null;
    }

    public void SyncDirectory(string path)
    {
        lock (_gate)
        {
            _operations.CountOrThrow("sync", path, offset: null);
            foreach (var name in
                _durableNames.Keys.Where(name => name != "/" && Parent(name) == path && !_names.ContainsKey(name)).ToList())
            {
                _durableNames.Remove(name);
            }

            foreach (var (name, node) in _names.Where(pair => pair.Key != "/" && Parent(pair.Key) == path))
            {
                _durableNames[name] = node;
            }
        }
    }

    internal void ThrowIfFull(string path, long offset)
    {
        if (_isFull)
        {
            throw FaultCounter.CreateError("write", path, offset, DiskError.Full);
        }
    }

    internal void Mutate(string operation, string path, long? offset, Action action, Action onFailure)
    {
        lock (_gate)
        {
            try
            {
                _operations.CountOrThrow(operation, path, offset);
            }
            catch (DiskFailedException)
            {
                onFailure();
                throw;
            }

            action();
        }
    }

    internal T Query<T>(string operation, string path, long? offset, Func<T> read)
    {
        lock (_gate)
        {
            _reads.CountOrThrow(operation, path, offset);
            return read();
        }
    }

    private void SetDurableNames(IEnumerable<(string Path, MemoryNode Node)> names)
    {
        _durableNames.Clear();
        foreach (var (path, node) in names)
        {
            _durableNames[path] = node;
        }
    }

    private static string Parent(string path) => path.LastIndexOf('/') is > 0 and var end ? path[..end] : "/";

    private bool Exists(string path, bool isDirectory) => Query(
        "find", path, offset: null, () => _names.TryGetValue(path, out var node) && node.IsDirectory == isDirectory);
}
