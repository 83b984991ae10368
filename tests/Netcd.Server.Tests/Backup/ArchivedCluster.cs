using System.Text;
using Netcd.Disk.Objects;
using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Tests.Cluster;
using Netcd.Store.V2;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Network;
using Netcd.TestKit.Time;
using Netcd.Wire;

namespace Netcd.Server.Tests.Backup;

/// <summary>A cluster in this process with a continuous backup, whose store a test can break.</summary>
internal sealed class ArchivedCluster : IAsyncDisposable
{
    private static readonly TestClock LateReader = new(new DateTimeOffset(2100, 1, 1, 0, 0, 0, TimeSpan.Zero));

    private readonly string _scratch;
    private volatile bool _isDown;
    private volatile bool _isBootstrapping = true;
    private int _uploads;

    private ArchivedCluster(ArchiveOptions options) =>
        (Store, _scratch) = (ArchiveStore.Open(options, LateReader), Path.GetDirectoryName(options.Url)!);

    public RunningCluster Cluster { get; private set; } = null!;

    public RecordingLog Log { get; } = new();

    /// <summary>The backup as a reader has it.</summary>
    public ArchiveStore Store { get; }

    /// <summary>Whether every call of a member to the object store fails.</summary>
    public bool IsDown { get => _isDown; set => _isDown = value; }

    /// <summary>Gets the name of each object that a member creates. It may block or throw.</summary>
    public Action<string>? BeforeCreate { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The objects that members cannot read, as in an archive tier.</summary>
    public Predicate<string>? IsCold { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public static async Task<ArchivedCluster> StartAsync(
        ArchiveOptions archive, Func<MemberOptions, MemberOptions> adapt, params string[] names)
    {
        var started = await StartAsync(archive, adapt, isDown: false, names);
        await started.WaitForArchiveAsync();
        return started;
    }

    public static async Task<ArchivedCluster> StartAsync(
        ArchiveOptions archive, Func<MemberOptions, MemberOptions> adapt, bool isDown, params string[] names)
    {
        var started = new ArchivedCluster(archive) { IsDown = isDown };
        var plain = archive;
        archive = archive with
        {
            Url = "s3://bucket",
            OpenBucket = _ => new FaultyStore(ObjectStores.Open(plain.Url, plain.OpenBucket), started),
            UploadInterval = TimeSpan.FromMilliseconds(10),
        };
        var cluster = started.Cluster = await RunningCluster.BootstrapAsync(
            options => adapt(options with { ServesV3 = true, Archive = archive, SegmentBytes = 500_000 }));
        (cluster.Loggers, cluster.Network.Status) = (started.Log, MemoryNetwork.NetcdStatus);
        foreach (var name in names)
        {
            await cluster.StartAsync(name, options => options with { InitialCluster = [.. names.Select(RunningCluster.InitialMemberOf)] });
        }

        started._isBootstrapping = false;
        await cluster.PublishedAsync();
        return started;
    }

    /// <summary>Leaves the member memory for 4 MiB of writes that the backup lacks.</summary>
    public static MemberOptions WithShortTail(MemberOptions options) => options with { Memory = new MemoryBudget(64 * MemoryBudget.MiB) };

    /// <summary>Writes more than <see cref="WithShortTail"/> keeps.</summary>
    public async Task OverflowAsync()
    {
        for (var i = 0; i < 20; i++)
        {
            await PutAsync("large", new string((char)('a' + i), 256 * 1024));
        }
    }

    /// <summary>Lists the keys, leases and users of both stores.</summary>
    public static string Describe(V2StoreReader v2, MvccReader v3)
    {
        using var pin = v3.PinValues();
        var keys = ((V3Result.Found)v3.Range(new RangeRequest(new KeyRange(new byte[1], new byte[1])))).Keys;
        return string.Join(' ', [
            .. keys.Select(static key => Convert.ToBase64String(key.ReadStored())),
            .. v2.Peek(KeySpaces.Client)!.Value.Children
                .Select(static node => $"{node.Path}={Encoding.UTF8.GetString(node.Value ?? [])}@{node.ModifiedIndex}"),
            .. v3.Auth.Users.Keys, $"{v3.Leases.Count} leases", $"compacted at {v3.CompactedRevision}"]);
    }

    public Task<ProposalResult> PutAsync(string key, string value, long lease = 0) => ProposeAsync(EntryEnvelope.Decode(
        V3CommandCodec.Encode(
            new PutRequest { Key = Encoding.UTF8.GetBytes(key), Value = Encoding.UTF8.GetBytes(value), Lease = lease }, header: default)));

    public Task<ProposalResult> ProposeAsync(EntryEnvelope entry) => ProposeAsync(entry.Kind, entry.Body);

    public async Task<ProposalResult> ProposeAsync(EntryKind kind, ReadOnlyMemory<byte> body)
    {
        var leader = await Cluster.LeaderAsync();
        return Assert.IsType<ProposalResult.V3Applied>(await Cluster.TickUntilDoneAsync(
            leader.Proposals.ProposeRequestAsync(kind, body, int.MaxValue, CancellationToken.None).AsTask()));
    }

    public async Task<string> DescribeAsync() => await Cluster.LeaderAsync() is var leader ? Describe(leader.V2Store, leader.V3.Store) : "";

    /// <summary>Waits until the leader's state is the latest point in time of some timeline.</summary>
    public Task WaitForArchiveAsync() => UntilAsync(
        "the backup has the last write",
        () => Cluster.FindLeader() is { Published.IsCompleted: true, ArchiveStatus: { BehindSince: null, LastWrite: not null } } leader
            && TryReadSpans().Any(span =>
                (span.Last.Revision, span.Last.V2Index) == (leader.V3.Store.CurrentRevision, leader.V2Store.CurrentIndex)));

    public Task UntilAsync(string what, Func<bool> condition) => Cluster.TickUntilAsync(condition, what);

    public IReadOnlyList<ArchiveSpan> ReadSpans() => ArchiveSpan.Read(Store, Store.ListBases());

    public string Restore(PointInTime moment, IReadOnlyList<ArchiveSpan> history)
    {
        using var replay = ArchiveReplay.Open(Store, moment.FindIn(history), moment, _scratch, static _ => { });
        return Describe(replay.V2Store, replay.V3Store);
    }

    public long Verify() => ReadSpans().Sum(span => ArchiveReplay.Verify(Store, span, _scratch, static _ => { }));

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        Store.Dispose();
    }

    private IReadOnlyList<ArchiveSpan> TryReadSpans()
    {
        try
        {
            return ReadSpans();
        }
        catch (IOException)
        {
            return []; // The retention is deleting.
        }
    }

    private sealed class FaultyStore(IObjectStore store, ArchivedCluster owner) : IObjectStore
    {
        private IObjectStore Working => owner.IsDown ? throw new IOException("The store is down.") : store;

        public bool TryCreate(string name, ReadOnlyMemory<byte> content)
        {
            owner.BeforeCreate?.Invoke(name);
            var isCreated = Working.TryCreate(name, content);
            return Interlocked.Increment(ref owner._uploads) % 7 == 0 && name.StartsWith("log/", StringComparison.Ordinal)
                ? throw new IOException("The response is lost.")
                : isCreated;
        }

        public byte[]? Read(string name) =>
            owner.IsCold?.Invoke(name) == true ? throw new ColdObjectException($"{name} is cold.", cause: null) : Working.Read(name);

        /// <summary>An empty member waits for a store that fails. So at first, one that is down is like an unmounted folder.</summary>
        public IReadOnlyList<string> List(string folder, string after) =>
            owner is { IsDown: true, _isBootstrapping: true } ? [] : Working.List(folder, after);

        public void Delete(string name) => Working.Delete(name);

        public void Dispose() => store.Dispose();
    }
}
