using Netcd.Disk.Objects;
using Netcd.Server.Options;

namespace Netcd.Server.Backup.Archive;

/// <summary>The manifests, parts and segments in an object store. Thread-safe. Every call blocks.</summary>
public sealed class ArchiveStore : IDisposable
{
    internal const string BaseFolder = "bases/";
    internal const string PartFolder = "parts/";
    internal const string LogFolder = "log/";

    private readonly ObjectSeal _seal;

    private ArchiveStore(IObjectStore objects, ObjectSeal seal) => (Objects, _seal) = (objects, seal);

    internal IObjectStore Objects { get; }

    /// <summary>Reads the key and the settings, and does not access the store.</summary>
    /// <exception cref="IOException">One of them is invalid.</exception>
    public static ArchiveStore Open(ArchiveOptions options)
    {
        var seal = new ObjectSeal(options.KeyFile.Length > 0 ? ObjectSeal.ReadKey(options.KeyFile) : null);
        return ObjectStores.FindProblem(options.Url) is { } problem
            ? throw new IOException($"--backup-url is invalid: {problem}")
            : new ArchiveStore(options.WrapStore(ObjectStores.Open(options.Url, options.OpenBucket)), seal);
    }

    /// <summary>Lists the complete bases, in the order of their chains' starts and then of their indexes.</summary>
    public IReadOnlyList<BaseName> ListBases() =>
    [
        .. Objects.List(BaseFolder, after: "").Select(BaseName.Parse).OfType<BaseName>()
            .OrderBy(static name => (name.Chain.StartMs, name.Index, name.TakenMs)),
    ];

    public void Dispose() => Objects.Dispose();

    internal BaseManifest ReadManifest(BaseName name) => Decode(name.ManifestName, BaseManifest.Read);

    internal LogSegment ReadSegment(ChainName chain, ulong firstIndex) => Decode(chain.SegmentName(firstIndex), LogSegment.Read);

    /// <summary>Finds the end of a chain, from a point that it is known to have.</summary>
    /// <returns>The end of the newest segment that can be used, and the fault of the one after it, if any.</returns>
    internal (ChainHead Head, string? Damage) ReadHead(ChainName chain, ChainHead known)
    {
        string? damage = null;
        var names = Objects.List(chain.LogFolder, after: chain.SegmentName(known.Last.Id.Index));
        foreach (var (_, index) in names.Select(ChainName.ParseSegment).OfType<(ChainName, ulong)>().Reverse())
        {
            try
            {
                return (ReadSegment(chain, index).Head, damage);
            }
            catch (ArchiveException unusable)
            {
                damage = unusable.Message;
            }
        }

        return (known, damage);
    }

    /// <summary>Returns the first of some bases whose manifest can be used, and reports the faults of those before it.</summary>
    internal (BaseName Name, BaseManifest Manifest)? FindUsable(IEnumerable<BaseName> bases, Action<string> onFault)
    {
        foreach (var name in bases)
        {
            try
            {
                return (name, ReadManifest(name));
            }
            catch (ArchiveException unusable)
            {
                onFault(unusable.Message);
            }
        }

        return null;
    }

    /// <exception cref="ArchiveException">The object is missing or damaged, or the key does not fit.</exception>
    internal byte[] Read(string name) =>
        _seal.Open(name, Objects.Read(name) ?? throw new ArchiveException($"The backup's object {name} is missing."));

    /// <summary>Returns an object as it is stored.</summary>
    internal ReadOnlyMemory<byte> Seal(string name, ReadOnlySpan<byte> content) => _seal.Seal(name, content);

    internal ReadOnlyMemory<byte> Seal(string name, long bytesHint, Action<BinaryWriter> write)
    {
        var content = new MemoryStream((int)bytesHint);
        using var output = new BinaryWriter(content);
        write(output);
        return Seal(name, content.GetBuffer().AsSpan(0, (int)content.Length));
    }

    private T Decode<T>(string name, Func<BinaryReader, T> read)
    {
        using var input = new BinaryReader(new MemoryStream(Read(name)));
        try
        {
            return read(input);
        }
        catch (EndOfStreamException)
        {
            throw new ArchiveException($"The backup's object {name} is malformed.");
        }
    }
}
