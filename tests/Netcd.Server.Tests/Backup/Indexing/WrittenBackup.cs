using System.Buffers;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Objects;
using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Raft.Log;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Backup.Indexing;
using Netcd.Server.Backup.Reading;
using Netcd.Server.Options;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;
using Netcd.Wire;

namespace Netcd.Server.Tests.Backup.Indexing;

/// <summary>A backup in memory, written by a member's code. The test makes the entries, and says when each object is due.</summary>
internal sealed class WrittenBackup : IDisposable
{
    public const long StartMs = 1_780_000_000_000;

    private const uint History = 7;

    private readonly TemporaryDirectory _directory = new();
    private readonly LogReplay _stores;
    private readonly List<ArchivedEntry> _entries = [];
    private readonly List<ChainHead> _heads = [];
    private ChainWriter _writer;
    private uint _writers;

    public WrittenBackup()
    {
        Archive = ArchiveStore.Open(
            new ArchiveOptions("s3://bucket") { OpenBucket = _ => new Bucket(this) },
            new TestClock(DateTimeOffset.FromUnixTimeMilliseconds(StartMs).AddDays(30)));
        _stores = LogReplay.Open(_directory.Path, v2Data: null, output => SnapshotBackend.Write(1, BackendMembership.Empty, [], output));
        Apply(data: default);
        _writer = BeginChain();
    }

    public ArchiveStore Archive { get; }

    public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>The name of each object that was read.</summary>
    public List<string> Reads { get; } = [];

    public MvccReader Store => _stores.V3Store;

    public IReadOnlyList<ArchivedEntry> Entries => _entries;

    public long NowMs { get; set; } = StartMs;

    public uint Clock { get; set; } = 1;

    /// <summary>Changes how the next entries are recorded.</summary>
    public Func<ArchivedEntry, ArchivedEntry> Record { get; set; } = static entry => entry;

    public int SegmentsPerDigest { get; set; } = 2;

    public BaseName Base => _writer.Chain.Base!.Value.Name;

    public void Apply(MvccRequest request) => Apply(V3CommandCodec.Encode(request, header: default));

    public void Apply(ReadOnlyMemory<byte> data)
    {
        var entry = new Entry { Type = EntryType.Normal, Id = new EntryId(Term: 1, (ulong)(_entries.Count + 1) * 2), Data = data };
        _stores.Apply(entry, ApplyRules.None, NowMs * 1_000_000);
        var point = new ArchivePoint(entry.Id, RequestId: entry.Index, NowMs, Store.CurrentRevision, _stores.V2Store.CurrentIndex);
        _entries.Add(Record(new ArchivedEntry(entry, point, ApplyRules.None) { Clock = Clock }));
    }

    public void Grant(long lease, long ttlSeconds)
    {
        var request = new ArrayBufferWriter<byte>();
        new ProtoWriter(request).Varint(field: 1, (ulong)ttlSeconds);
        new ProtoWriter(request).Varint(field: 2, (ulong)lease);
        Apply(V3CommandCodec.Encode(requestId: 0, EntryKind.LeaseGrant, request.WrittenSpan));
    }

    /// <summary>Uploads the entries that the chain lacks, and the digest that is then due.</summary>
    public void AddSegment()
    {
        if (_entries[Sorted.CountWhile(_entries, entry => entry.Entry.Index <= _writer.Chain.Head.Last.Id.Index)..] is not [_, ..] entries)
        {
            return;
        }

        _heads.Add(_writer.Chain.Head);
        _writer.Append(entries);
        var (name, manifest) = _writer.Chain.Base!.Value;
        if (_writer.Digests.IsDue(SegmentsPerDigest) && _writer.Digests.Take(name, manifest.Head.Segments) is var (digest, segments))
        {
            LogDigest.Store(Archive, digest, segments, CancellationToken.None);
        }
    }

    /// <param name="packsParts">Whether the parts get envelope 2.</param>
    public void AddBase(bool packsParts = false) => AddBase(_writer, packsParts);

    /// <summary>Lets another writer continue. It has not seen the last few segments, and cuts their entries in its own way.</summary>
    public void ChangeWriter(int unseen)
    {
        var old = _writer.Chain;
        unseen = Math.Min(unseen, _heads.Count);
        var head = unseen == 0 ? old.Head : _heads[^unseen];
        _heads.RemoveRange(_heads.Count - unseen, unseen);
        _writer = StartWriter(new OpenChain(old.Name, StartMs, head) { Base = old.Base });
    }

    /// <summary>Leaves a gap, if the last chain lacks entries.</summary>
    public void ChangeChain() => _writer = BeginChain();

    public PastReader OpenReader() => new(new TimelineList(Archive), new TimelineChoice.Named($"{History:x8}"), _directory.Path);

    public void Verify()
    {
        foreach (var span in OpenReader().Coverage.Spans)
        {
            ArchiveReplay.Verify(Archive, span, _directory.Path, static _ => { });
        }
    }

    public void Dispose()
    {
        _stores.Dispose();
        Archive.Dispose();
        _directory.Dispose();
    }

    private ChainWriter BeginChain()
    {
        var last = _entries[^1];
        var head = new ChainHead(last.Point, Segments: 0, LogBytes: 0) { Clocks = ClockRun.Add([], last) };
        var writer = StartWriter(new OpenChain(new ChainName(Cluster: 1, History, StartMs + _writers), StartMs, head));
        _heads.Clear();
        AddBase(writer, packsParts: false);
        return writer;
    }

    private ChainWriter StartWriter(OpenChain chain) =>
        new(Archive, Store, chain, new WriterClaim(Cluster: 1, History, ++_writers, chain.From, chain.From)) { IsOnTrial = false };

    private void AddBase(ChainWriter writer, bool packsParts)
    {
        var (chain, last) = (writer.Chain, _entries[^1]);
        var name = new BaseName(chain.Name, last.Entry.Index, TakenMs: StartMs + Objects.Count);
        var manifest = BaseImage.Of(_stores.State, last.Entry.Id, last).WriteParts(Add, static all => [.. all], CancellationToken.None) with
        {
            Head = chain.Head with { Clocks = chain.Head.ClocksWith(last) },
            LeaseTtlSecondsMin = LogReplay.DefaultLeaseTtlSecondsMin,
            HistoryStartMs = StartMs,
            Writer = writer.Claim.Writer,
        };
        Archive.Objects.TryCreate(name.ManifestName, Archive.Seal(name.ManifestName, bytesHint: 0, manifest.Write));
        chain.Base = (name, manifest);
        _heads.Clear(); // A later writer finds at least the head of this base.

        void Add(int number, ReadOnlyMemory<byte> part, ObjectEnvelope envelope) => Archive.Objects.TryCreate(
            name.PartName(number), Archive.Seal(name.PartName(number), part.Span, packsParts ? ObjectEnvelope.Zstandard : envelope));
    }

    private sealed class Bucket(WrittenBackup owner) : IObjectStore
    {
        public bool TryCreate(string name, ReadOnlyMemory<byte> content) => owner.Objects.TryAdd(name, content.ToArray());

        public byte[]? Read(string name)
        {
            owner.Reads.Add(name);
            return owner.Objects.GetValueOrDefault(name);
        }

        public IReadOnlyList<string> List(string folder, string after) =>
        [
            .. owner.Objects.Keys.Where(name => name.StartsWith(folder, StringComparison.Ordinal))
                .Where(name => string.CompareOrdinal(name, after) > 0),
        ];

        public void Delete(string name) => owner.Objects.Remove(name);

        public void Dispose()
        {
        }
    }
}
