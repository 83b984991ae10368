namespace Netcd.Disk.Objects.Reading;

/// <summary>The window of downloads ahead of one folder's reader. It opens at the second read in order, and grows with each hit.</summary>
internal sealed class FolderPrefetch(IObjectStore store, string folder, DownloadThreads threads, long bytesMax)
{
    /// <summary>At 30 ms each, these are 2,000 requests a second. S3 allows 5,500 for a prefix.</summary>
    public const int ObjectsMax = 64;

    private const int ObjectsMin = 8;

    /// <summary>The reader's own threads may pass each other. An object that is further behind was skipped.</summary>
    private const int BehindMax = 4;

    private readonly List<Download> _window = [];
    private IEnumerator<ListedObject>? _listing;
    private ListedObject? _next;
    private string? _lastRead;
    private int _size;

    public string Folder => folder;

    /// <summary>Returns the download of an object; null if the caller must read it.</summary>
    public Download? Take(string name)
    {
        var isInOrder = _lastRead is not null && string.CompareOrdinal(name, _lastRead) > 0;
        _lastRead = name;
        var position = _window.FindIndex(download => download.Name == name);
        var found = position < 0 ? null : _window[position];
        if (found is not null)
        {
            _window.RemoveAt(position);
            Drop(Math.Max(0, position - BehindMax));
            _size = Math.Min(ObjectsMax, 2 * _size);
        }
        else if (isInOrder)
        {
            Stop();
            _listing = store.Scan(folder, after: name).GetEnumerator();
            _size = ObjectsMin;
        }

        Fill(name);
        return found;
    }

    public void Stop()
    {
        Drop(_window.Count);
        _listing?.Dispose();
        _listing = null;
        _next = null;
    }

    private void Drop(int count)
    {
        _window.Take(count).ToList().ForEach(static download => download.Abandon());
        _window.RemoveRange(0, count);
    }

    private void Fill(string position)
    {
        var bytes = _window.Sum(static download => download.Bytes);
        while (_window.Count < _size && (_next ??= _listing?.MoveNext() == true ? _listing.Current : null) is { } next)
        {
            if (bytes + next.Bytes > bytesMax && _window.Count > 0 && string.CompareOrdinal(_window[^1].Name, position) > 0)
            {
                return;
            }

            _window.Add(new Download(store, next));
            threads.Start(_window[^1]);
            bytes += next.Bytes;
            _next = null;
        }
    }
}
