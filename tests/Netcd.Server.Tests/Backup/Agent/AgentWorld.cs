using System.Text;
using Netcd.Agent;
using Netcd.Disk.Objects;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;
using Netcd.Server.Tests.Running;
using Netcd.TestKit;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Backup.Agent;

/// <summary>An etcd, a bucket and agents, in virtual time.</summary>
internal sealed class AgentWorld : IDisposable
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    private readonly TemporaryDirectory _directory = new();

    public AgentWorld(ulong seed = 1)
    {
        Random = new SeededRandom(seed);
        Etcd = new FakeEtcd(Clock);
        var archive = new ArchiveOptions("s3://bucket/etcd")
        {
            OpenBucket = _ => new Bucket(Objects),
            NewId = () => (uint)Random.Next() | 1,
        };
        Options = new AgentOptions(archive, DataDirectory: "", Members: [])
        {
            ReadsAhead = false,
            VerificationInterval = null, // Most tests count the snapshots.
            WatchedRevisionsMax = 40,
            OverlapRevisions = 16,
            ChangesPerCompaction = 30,
        };
    }

    public TestClock Clock { get; } = new(new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero));

    public SeededRandom Random { get; }

    public FakeEtcd Etcd { get; }

    /// <summary>What the later endpoints lead to, for the agents that start next.</summary>
    public List<FakeEtcd> OtherMembers { get; } = [];

    public RecordingLog Log { get; } = new();

    /// <summary>For the agents that start next, and for readers.</summary>
    public AgentOptions Options { get; set; }

    public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    public bool IsBucketDown { get; set; }

    public bool RefusesDeletions { get; set; }

    /// <summary>The start of the names that cannot be uploaded.</summary>
    public string? RefusedFolder { get; set; }

    public bool LosesResponses { get; set; }

    /// <summary>Called after each step of time.</summary>
    public Action? OnStep { get; set; }

    public string PathOf(string name) => _directory.Child(name);

    public AgentProcess Start(string folder = "agent", bool checksFirst = false) => new(this, PathOf(folder), checksFirst);

    public async Task<AgentProcess> StartAndCatchUpAsync(string folder = "agent")
    {
        var agent = Start(folder);
        await CatchUpAsync(agent);
        return agent;
    }

    public async Task PassAsync(double seconds)
    {
        var end = Clock.GetUtcNow() + TimeSpan.FromSeconds(seconds);
        await UntilAsync("the time has passed", () => Clock.GetUtcNow() >= end, seconds + 1);
    }

    /// <summary>Waits until an agent calls the backup current for so long that a read after this call must be the reason.</summary>
    public async Task CatchUpAsync(params AgentProcess[] agents)
    {
        await PassAsync(AgentProgress.CurrentFor.TotalSeconds);
        await UntilAsync("the backup is current", () => agents.Any(static agent => agent.Status.Problem is null), seconds: 1200);
    }

    public async Task UntilAsync(string what, Func<bool> condition, double seconds = 120)
    {
        var (end, foreignPosts) = (Clock.GetUtcNow() + TimeSpan.FromSeconds(seconds), MemberLoop.OfTest.ForeignPosts);
        await MemberLoop.OfTest.WhenIdleAsync();
        while (!condition())
        {
            if (Clock.GetUtcNow() >= end)
            {
                Assert.Fail($"Not within {seconds} s: {what}\n{Log.All}");
            }

            Clock.Advance(Step);
            await MemberLoop.OfTest.WhenIdleAsync();
            OnStep?.Invoke();
        }

        Assert.True(MemberLoop.OfTest.ForeignPosts == foreignPosts, "The agent has used the thread pool, which virtual time outruns.");
    }

    /// <summary>Reads the spans of each timeline, oldest first.</summary>
    public List<IReadOnlyList<ArchiveSpan>> ReadTimelines()
    {
        using var archive = ArchiveStore.Open(Options.Archive, Clock);
        return [.. archive.ListBases().GroupBy(static name => name.Chain.History).Select(bases => ArchiveSpan.Read(archive, bases))];
    }

    public T Read<T>(Func<ArchiveStore, T> read)
    {
        using var archive = ArchiveStore.Open(Options.Archive, Clock);
        return read(archive);
    }

    /// <summary>Restores a point of the newest timeline, and reads from it.</summary>
    public T Restore<T>(PointInTime point, Func<MvccReader, T> read)
    {
        using var archive = ArchiveStore.Open(Options.Archive, Clock);
        using var replay = ArchiveReplay.Open(archive, point.FindIn(ReadTimelines()[^1]), point, _directory.Path, static _ => { });
        return read(replay.V3Store);
    }

    /// <summary>Asserts that each timeline verifies, that each chain follows one history of etcd, and that the last has its end.</summary>
    /// <returns>The number of chains in each timeline.</returns>
    public int[] AssertExact()
    {
        using var archive = ArchiveStore.Open(Options.Archive, Clock);
        var timelines = ReadTimelines();
        foreach (var span in timelines.SelectMany(static spans => spans))
        {
            ArchiveReplay.Verify(archive, span, _directory.Path, static _ => { });
            using var replay = ArchiveReplay.Open(archive, span, new PointInTime { Revision = 0 }, _directory.Path, static _ => { });
            var histories = Etcd.Histories.ToList();
            do
            {
                var keys = Describe(replay.V3Store);
                histories.RemoveAll(history => history.Describe(replay.Point.Revision) != keys);
                Assert.True(histories.Count > 0, $"No history of etcd leads to {replay.Point}: {keys}");
            }
            while (replay.MoveNext(new PointInTime()));
        }

        Assert.Equal(Etcd.History.Describe(Etcd.History.Revision), Restore(new PointInTime(), Describe));
        return [.. timelines.Select(static spans => spans.Count)];
    }

    public static string Describe(MvccReader store) =>
        string.Join(' ', ((V3Result.Found)store.Range(new RangeRequest(Replica.AllKeys))).Keys.Select(record =>
        {
            var fields = record.ReadFields();
            Assert.True(fields.Lease == 0 || store.Leases.TryFind(fields.Lease, out _), "A key would live for ever.");
            return new EtcdHistory.Change(
                Encoding.UTF8.GetString(fields.Key), Encoding.UTF8.GetString(fields.Value), fields.CreateRevision, fields.ModRevision,
                fields.Version, fields.Lease);
        }));

    public void Dispose()
    {
        Log.Dispose();
        _directory.Dispose();
    }

    private sealed class Bucket(SortedDictionary<string, byte[]> objects) : IObjectStore
    {
        public bool TryCreate(string name, ReadOnlyMemory<byte> content) => objects.TryAdd(name, content.ToArray());

        public byte[]? Read(string name) => objects.GetValueOrDefault(name)?.ToArray();

        public IReadOnlyList<string> List(string folder, string after) =>
            [.. objects.Keys.Where(name => name.StartsWith(folder, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0)];

        public void Delete(string name) => objects.Remove(name);

        public void Dispose()
        {
        }
    }
}
