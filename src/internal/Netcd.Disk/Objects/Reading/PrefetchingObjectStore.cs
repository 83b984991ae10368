namespace Netcd.Disk.Objects.Reading;

/// <summary>Downloads the next objects of a folder while its reader takes them in the order of their names. Thread-safe.</summary>
/// <remarks>It knows no format: a listing tells what comes next. Objects never change, so an early read gives the same bytes.</remarks>
/// <param name="store">The store, which it owns.</param>
/// <param name="bytesMax">How much of one folder may be under way or wait. A single object may be larger.</param>
public sealed class PrefetchingObjectStore(IObjectStore store, long bytesMax) : IObjectStore
{
    /// <summary>A restore reads manifests, parts and segments. Each further folder ends the prefetching of the oldest.</summary>
    private const int FoldersMax = 3;

    private readonly Lock _gate = new();
    private readonly List<FolderPrefetch> _folders = [];
    private readonly DownloadThreads _threads = new(FolderPrefetch.ObjectsMax);

    public bool TryCreate(string name, ReadOnlyMemory<byte> content) => store.TryCreate(name, content);

    public byte[]? Read(string name) => Take(name) is { } download ? download.Finish() : store.Read(name);

    public IReadOnlyList<string> List(string folder, string after) => store.List(folder, after);

    public IEnumerable<ListedObject> Scan(string folder, string after) => store.Scan(folder, after);

    public void Delete(string name) => store.Delete(name);

    public void Dispose()
    {
        _threads.Dispose();
        store.Dispose();
    }

    private Download? Take(string name)
    {
        using var scope = _gate.EnterScope();
        var folder = name[..(name.LastIndexOf('/') + 1)];
        var prefetch = _folders.Find(other => other.Folder == folder) ?? new FolderPrefetch(store, folder, _threads, bytesMax);
        _folders.Remove(prefetch);
        _folders.Add(prefetch);
        if (_folders.Count > FoldersMax)
        {
            _folders[0].Stop();
            _folders.RemoveAt(0);
        }

        return prefetch.Take(name);
    }
}
