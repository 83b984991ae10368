using Netcd.Disk.Objects;
using Netcd.Raft;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Backup.Archive;

/// <summary>The manifests, parts, segments and claims in an object store. Thread-safe. Every call blocks.</summary>
public sealed class ArchiveStore : IDisposable
{
    internal const string BaseFolder = "bases/";
    internal const string PartFolder = "parts/";
    internal const string LogFolder = "log/";
    internal const string ClaimFolder = "writers/";
    internal const string ProbeFolder = "probes/";
    internal const string KeptFolder = "kept/";

    /// <summary>Two writers of one cluster cut the log differently, so the end may have a lower number than a base's head.</summary>
    internal const int NumberMargin = 100;

    private readonly ObjectSeal _seal;
    private readonly TimeProvider _clock;
    private Tuple<WriterClaim, ReadOnlyMemory<byte>>? _lastClaim;

    private ArchiveStore(IObjectStore objects, ObjectSeal seal, TimeProvider clock) => (Objects, _seal, _clock) = (objects, seal, clock);

    /// <summary>Whether it has a key, and therefore reads only encrypted objects.</summary>
    public bool HasKey => KeyId is not null;

    internal IObjectStore Objects { get; }

    /// <inheritdoc cref="ObjectSeal.KeyId"/>
    internal string? KeyId => _seal.KeyId;

    /// <inheritdoc cref="ArchiveOptions.ReadAheadBytes"/>
    internal long ReadAheadBytes { get; private init; }

    /// <inheritdoc cref="ArchiveOptions.Threads"/>
    internal IMemberThreads Threads { get; private init; } = DedicatedThreads.Instance;

    /// <summary>The reader's time. No write can be later.</summary>
    internal long NowMs => _clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Reads the key and the settings, and does not access the object store.</summary>
    /// <exception cref="IOException">One of them is invalid.</exception>
    public static ArchiveStore Open(ArchiveOptions options) => Open(options, TimeProvider.System);

    /// <summary>Lists the complete bases, in the order of their chains' starts and then of their indexes. A clone's are left out.</summary>
    public IReadOnlyList<BaseName> ListBases() => WithoutVoid(ListAllBases());

    /// <summary>Lists the complete kept points, in the order in which they were taken. A clone's are left out.</summary>
    public IReadOnlyList<BaseName> ListKept() => WithoutVoid(ListAllKept());

    /// <summary>Returns those of some bases that are in clear text although this reader has a key. A chain has one key.</summary>
    public IReadOnlyList<BaseName> ListClearBases(IEnumerable<BaseName> bases)
    {
        return KeyId is null
            ? []
            : [.. bases.GroupBy(static name => name.Chain).Where(chain => IsClear(chain.Last())).SelectMany(static chain => chain)];

        bool IsClear(BaseName name)
        {
            try
            {
                return ObjectSeal.IsClear(ReadStored(name.ManifestName));
            }
            catch (ArchiveException)
            {
                return false; // It has just expired, or is in an archive tier.
            }
        }
    }

    /// <summary>Adds up the stored size of a timeline's bases, segments and kept points.</summary>
    public long MeasureBytes(ChainName timeline) => new[] { BaseFolder, PartFolder, LogFolder, KeptFolder }
        .SelectMany(folder => Objects.Scan(folder, after: ""))
        .Where(found => found.Name.Contains($"/{timeline.Cluster:x16}-{timeline.TimelineId}-", StringComparison.Ordinal))
        .Sum(static found => found.Bytes);

    public void Dispose() => Objects.Dispose();

    /// <inheritdoc cref="Open(ArchiveOptions)"/>
    public static ArchiveStore Open(ArchiveOptions options, TimeProvider clock)
    {
        var seal = ReadSeal(options);
        return new ArchiveStore(OpenObjects(options), seal, clock) { ReadAheadBytes = options.ReadAheadBytes, Threads = options.Threads };
    }

    /// <summary>Opens a member's store, without the old keys. It then continues no chain of theirs, so each chain has one key.</summary>
    internal static ArchiveStore OpenForWriting(ArchiveOptions options, TimeProvider clock)
    {
        var seal = ReadSeal(options).WithoutOldKeys();
        return new ArchiveStore(OpenObjects(options), seal, clock);
    }

    internal IReadOnlyList<BaseName> ListAllBases() =>
    [
        .. Objects.List(BaseFolder, after: "").Select(BaseName.Parse).OfType<BaseName>().Where(static name => !VersionMarker.Is(name))
            .OrderBy(static name => (name.Chain.StartMs, name.Index, name.TakenMs)),
    ];

    internal IReadOnlyList<BaseName> ListAllKept() =>
        [.. Objects.List(KeptFolder + BaseFolder, after: "").Select(BaseName.Parse).OfType<BaseName>().OrderBy(static one => one.TakenMs)];

    internal List<WriterClaim> ListClaims(string folder) =>
        [.. Objects.List(folder, after: "").Select(WriterClaim.Parse).OfType<WriterClaim>()];

    internal HashSet<uint> ListVoidWriters(ChainName chain) =>
    [
        .. ListClaims(WriterClaim.FolderOf(chain.Cluster, chain.History)).Where(static claim => claim.IsVoid)
            .Select(static claim => claim.Writer),
    ];

    internal List<LogSegmentName> ListSegments(string folder, string after) =>
        [.. Objects.List(folder, after).Select(LogSegmentName.Parse).OfType<LogSegmentName>()];

    internal void Create(WriterClaim claim)
    {
        // Each encryption gives other bytes, and a retry after a lost response must upload the same object.
        var upload = _lastClaim is { } last && last.Item1 == claim ? last : Tuple.Create(claim, Seal($"{claim}", content: []));
        _lastClaim = upload;
        Objects.TryCreate($"{claim}", upload.Item2);
    }

    /// <summary>Stores an object that has all its meaning in its name.</summary>
    internal void CreateNote(string name) => Objects.TryCreate(name, Seal(name, content: []));

    /// <summary>Shows that a member may upload, by an empty object that no reader lists, and deletes that again.</summary>
    /// <remarks>Each has a new name, since a bucket with a retention policy refuses a second upload.</remarks>
    internal void Probe(MemberId member)
    {
        var folder = $"{ProbeFolder}{member.Value:x16}/";
        CreateNote($"{folder}{NowMs:x16}");
        TryDelete(Objects.List(folder, after: ""));
    }

    /// <summary>Returns false at the first refusal: a bucket with a retention policy deletes no young object.</summary>
    internal bool TryDelete(IEnumerable<string> names)
    {
        try
        {
            foreach (var name in names)
            {
                Objects.Delete(name);
            }

            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    internal T Read<T>(string name, Func<BinaryReader, T> read) => Decode(name, Read(name), read);

    internal BaseManifest ReadManifest(BaseName name) => Read(name.ManifestName, BaseManifest.Read);

    internal LogSegment ReadSegment(LogSegmentName name) => DecodeSegment(name, Read($"{name}"));

    internal static LogSegment DecodeSegment(LogSegmentName name, byte[] content) =>
        Decode($"{name}", content, input => LogSegment.Read(input, name.IsVersion1));

    /// <summary>Finds the end of a chain, from a point that it is known to have.</summary>
    /// <returns>The end of the segment that reaches furthest and can be used, and the fault of one that goes beyond it, if any.</returns>
    internal (ChainHead Head, string? Damage) ReadHead(ChainName chain, ChainHead known) =>
        ReadHead(chain, known, new SegmentListing(this, chain, known));

    /// <inheritdoc cref="ReadHead(ChainName, ChainHead)"/>
    internal (ChainHead Head, string? Damage) ReadHead(ChainName chain, ChainHead known, SegmentListing listing)
    {
        var names = listing.Segments.Keys;
        var version1 = ListSegments(LogSegmentName.Version1FolderOf(chain), $"{LogSegmentName.OfVersion1(chain, known.Last.Id.Index)}");
        var voidWriters = ListVoidWriters(chain);
        var head = known;
        var faults = new List<(LogSegmentName Name, string Message)>();
        Advance(names.Where(name => name.Last > known.Last.Id.Index && !voidWriters.Contains(name.Writer)));
        Advance(version1);
        return (head, faults.FindLast(fault => fault.Name.Last > head.Last.Id.Index).Message);

        void Advance(IEnumerable<LogSegmentName> candidates)
        {
            foreach (var name in candidates.OrderByDescending(static name => name.Last))
            {
                try
                {
                    var found = ReadSegment(name).Head;
                    head = found.Last.Id.Index > head.Last.Id.Index ? found : head;
                    return;
                }
                catch (ArchiveException unusable)
                {
                    faults.Add((name, unusable.Message));
                }
            }
        }
    }

    /// <summary>Returns the first of some bases whose manifest can be used, and reports the faults of those before it.</summary>
    internal (BaseName Name, BaseManifest Manifest)? FindUsable(IEnumerable<BaseName> bases, Action<ArchiveException> onFault)
    {
        foreach (var name in bases)
        {
            try
            {
                return (name, ReadManifest(name));
            }
            catch (ArchiveException unusable)
            {
                onFault(unusable);
            }
        }

        return null;
    }

    /// <summary>Returns whether the newest of some bases that is intact needs another key than this store's.</summary>
    internal bool EndsWithOtherKey(IEnumerable<BaseName> bases)
    {
        var hasOtherKey = false;
        FindUsable(bases.Reverse().TakeWhile(_ => !hasOtherKey), fault => hasOtherKey = fault.HasOtherKey);
        return hasOtherKey;
    }

    /// <exception cref="ArchiveException">The object is missing, cold or damaged, or the key does not fit.</exception>
    internal byte[] Read(string name) => Unseal(name, ReadStored(name), trustsTag: false);

    internal byte[] ReadStored(string name)
    {
        try
        {
            return Objects.Read(name) ?? throw new ArchiveException($"The backup's object {name} is missing.");
        }
        catch (ColdObjectException)
        {
            throw new ArchiveException($"The backup's object {name} is in an archive tier. To read it, move it to an online tier.");
        }
    }

    /// <inheritdoc cref="ObjectSeal.Open"/>
    internal byte[] Unseal(string name, byte[] stored, bool trustsTag) => _seal.Open(name, stored, trustsTag);

    /// <summary>Returns an object as it is stored.</summary>
    internal ReadOnlyMemory<byte> Seal(string name, ReadOnlySpan<byte> content, ObjectEnvelope envelope) =>
        _seal.Seal(name, content, envelope);

    /// <summary>The same for an object that the last release reads too.</summary>
    internal ReadOnlyMemory<byte> Seal(string name, ReadOnlySpan<byte> content) => Seal(name, content, ObjectEnvelope.Brotli);

    internal ReadOnlyMemory<byte> Seal(string name, long bytesHint, Action<BinaryWriter> write) =>
        Seal(name, Encode(bytesHint, write).Span);

    internal static ReadOnlyMemory<byte> Encode(long bytesHint, Action<BinaryWriter> write)
    {
        var content = new MemoryStream((int)bytesHint);
        using var output = new BinaryWriter(content);
        write(output);
        return content.GetBuffer().AsMemory(0, (int)content.Length);
    }

    internal static T Decode<T>(string name, byte[] content, Func<BinaryReader, T> read)
    {
        using var input = new BinaryReader(new MemoryStream(content));
        try
        {
            return read(input);
        }
        catch (Exception malformed) when (malformed is EndOfStreamException or FormatException)
        {
            throw new ArchiveException($"The backup's object {name} is malformed.");
        }
    }

    private IReadOnlyList<BaseName> WithoutVoid(IReadOnlyList<BaseName> bases)
    {
        var voids = bases.Count == 0 ? [] : ListClaims(ClaimFolder).Where(static claim => claim.IsVoid).ToList();
        return [.. bases.Where(name => !IsVoid(name))];

        // A writer's bases have at least the entry of its claim, so few manifests are read.
        bool IsVoid(BaseName name) =>
            voids.FindAll(claim => claim.History == name.Chain.History && claim.Latest.Index <= name.Index) is [_, ..] suspects
            && FindUsable([name], onFault: static _ => { }) is var (_, manifest)
            && suspects.Exists(claim => claim.Writer == manifest.Writer);
    }

    private static ObjectSeal ReadSeal(ArchiveOptions options) =>
        new(options.KeyFile.Length > 0 ? ObjectSeal.ReadKeys(options.KeyFile) : []);

    private static IObjectStore OpenObjects(ArchiveOptions options) => ObjectStores.FindProblem(options.Url) is { } problem
        ? throw new IOException($"--backup-url is invalid: {problem}")
        : ObjectStores.Open(options.Url, options.OpenBucket);
}
