using Netcd.Disk.Objects;
using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Indexing;

/// <summary>Downloads what a lookup needs, until a replay would be the cheaper way. It remembers the last objects, and blocks.</summary>
/// <param name="archive">The archive.</param>
/// <param name="roomBytes">How much content it may download in all.</param>
internal sealed class IndexDownloads(ArchiveStore archive, long roomBytes)
{
    private const long CacheBytesMax = 32 * 1024 * 1024;

    /// <summary>A request takes as long as the download of so many bytes, so no object counts as less.</summary>
    private const long RequestBytes = 64 * 1024;

    private readonly OrderedDictionary<string, byte[]> _cache = [];
    private long _cacheBytes;

    /// <summary>Gets the size of each object that was downloaded.</summary>
    public Action<long> OnRead { get; set; } = static _ => { };

    /// <exception cref="ArchiveException">It may not download so much more.</exception>
    public void RequireRoom(long bytes)
    {
        if (bytes > roomBytes)
        {
            throw new ArchiveException("A replay is faster than the index.");
        }
    }

    public bool Has(string name) => _cache.ContainsKey(name);

    /// <inheritdoc cref="ReadAll"/>
    public byte[] Read(string name) => _cache.GetValueOrDefault(name) ?? Remember(name, Count(archive.Read(name)));

    /// <summary>Downloads several objects at once, for later calls of <see cref="Read"/>. Those report any that is damaged.</summary>
    public void Prefetch(IReadOnlyList<ListedObject> objects)
    {
        foreach (var (listed, content) in objects.Zip(TryReadAll(objects)))
        {
            if (content is not null && !Has(listed.Name))
            {
                Remember(listed.Name, content);
            }
        }
    }

    /// <summary>Returns the content of several objects, in order, and does not remember it.</summary>
    /// <exception cref="ArchiveException">One cannot be used, or it may download no more.</exception>
    public IEnumerable<byte[]> ReadAll(IReadOnlyList<ListedObject> objects) => objects.Zip(
        TryReadAll(objects), static (listed, content) => content ?? throw new ArchiveException($"{listed.Name} cannot be used."));

    /// <summary>The same with a null for each that cannot be used.</summary>
    public IEnumerable<byte[]?> TryReadAll(IReadOnlyList<ListedObject> objects)
    {
        var cached = objects.Select(listed => _cache.GetValueOrDefault(listed.Name)).ToList();
        using var ahead = new ObjectReadAhead(archive, objects.Where((_, position) => cached[position] is null));
        foreach (var (listed, known) in objects.Zip(cached))
        {
            yield return known ?? (TryRead(ahead, listed.Name) is { } content ? Count(content) : null);
        }
    }

    private static byte[]? TryRead(ObjectReadAhead ahead, string name)
    {
        try
        {
            return ahead.Read(name);
        }
        catch (ArchiveException)
        {
            return null;
        }
    }

    private byte[] Count(byte[] content)
    {
        OnRead(content.Length);
        roomBytes -= Math.Max(content.Length, RequestBytes);
        RequireRoom(0);
        return content;
    }

    private byte[] Remember(string name, byte[] content)
    {
        _cache.Add(name, content);
        for (_cacheBytes += content.Length; _cacheBytes > CacheBytesMax; _cache.RemoveAt(0))
        {
            _cacheBytes -= _cache.GetAt(0).Value.Length;
        }

        return content;
    }
}
