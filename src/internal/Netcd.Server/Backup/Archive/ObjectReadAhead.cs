using Netcd.Disk.Objects;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Backup.Archive;

/// <summary>Downloads and unpacks the next objects of a list while one reader takes them in order.</summary>
/// <param name="archive">The archive. Half of its <see cref="ArchiveStore.ReadAheadBytes"/> are for downloads, half for content.</param>
/// <param name="objects">The objects, with their sizes in the bucket.</param>
internal sealed class ObjectReadAhead(ArchiveStore archive, IEnumerable<ListedObject> objects) : IDisposable
{
    /// <summary>At 30 ms each, these are 2,000 requests a second. S3 allows 5,500 for a prefix.</summary>
    private const int ObjectsMax = 64;

    private readonly Queue<ListedObject> _waiting = new(objects);
    private readonly Queue<Download> _window = new();
    private readonly WorkerPool _workers = new(archive.Threads, ObjectsMax);
    private volatile bool _isDisposed;
    private long _storedRoom = archive.ReadAheadBytes / 2;
    private long _contentRoom = archive.ReadAheadBytes / 2;

    /// <summary>Whether the GCM tag of an encrypted object is proof enough, and its checksum is not computed.</summary>
    public bool TrustsTags { get; init; }

    /// <summary>Returns the content of an object of the list, and drops those before it.</summary>
    /// <exception cref="IOException">It cannot be read or used.</exception>
    public byte[] Read(string name)
    {
        for (Fill(); _window.Peek().Listed.Name != name; Fill())
        {
            var done = _window.Dequeue();
            _storedRoom += done.Listed.Bytes;
            Interlocked.Add(ref _contentRoom, done.Drop());
        }

        return _window.Peek().Content.Value;
    }

    /// <summary>Abandons the downloads.</summary>
    public void Dispose() => _isDisposed = true;

    /// <summary>Besides the reader's object, one more is under way however large it is.</summary>
    private void Fill()
    {
        var objectsMax = archive.ReadAheadBytes == 0 ? 1 : ObjectsMax;
        while (_window.Count < objectsMax && _waiting.TryPeek(out var next) && (next.Bytes <= _storedRoom || _window.Count < 2))
        {
            var download = new Download(archive, _waiting.Dequeue(), TrustsTags);
            _storedRoom -= next.Bytes;
            _window.Enqueue(download);
            if (_window.Count > 1)
            {
                _workers.Start(() => Prefetch(download), client: null, connection: 0, cost: 1, CancellationToken.None);
            }
        }
    }

    /// <summary>A small object may have a large content. If there is no memory for that, the reader unpacks it.</summary>
    private void Prefetch(Download download)
    {
        try
        {
            if (!_isDisposed && download.TryReserve(ref _contentRoom, ObjectSeal.ReadContentBytes(download.Stored.Value)))
            {
                _ = download.Content.Value;
            }
        }
        catch (Exception)
        {
            // The top of a thread. The reader gets the failure too, and an object that nobody needs may fail.
        }
    }

    /// <summary>Each step runs once: on a download thread or on the reader's, whichever comes first.</summary>
    private sealed class Download
    {
        private const long Dropped = -1;

        private long _reservedBytes;

        public Download(ArchiveStore archive, ListedObject listed, bool trustsTag)
        {
            Listed = listed;
            Stored = new Lazy<byte[]>(() => archive.ReadStored(listed.Name));
            Content = new Lazy<byte[]>(() => archive.Unseal(listed.Name, Stored.Value, trustsTag));
        }

        public ListedObject Listed { get; }

        public Lazy<byte[]> Stored { get; }

        public Lazy<byte[]> Content { get; }

        /// <summary>Reserves memory for the content. Returns false if there is none, or the reader has passed the object.</summary>
        public bool TryReserve(ref long room, long bytes)
        {
            if (Interlocked.Add(ref room, -bytes) >= 0 && Interlocked.CompareExchange(ref _reservedBytes, bytes, 0) != Dropped)
            {
                return true;
            }

            Interlocked.Add(ref room, bytes);
            return false;
        }

        /// <summary>Returns the memory that it has taken.</summary>
        public long Drop() => Interlocked.Exchange(ref _reservedBytes, Dropped);
    }
}
