using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Raft.Roles;
using Netcd.Server.Entries;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.Tests.Running;
using Netcd.Store.V2;
using Netcd.Store.V2.Events;
using Netcd.TestKit;
using Netcd.TestKit.Files;
using Netcd.TestKit.Network;
using Netcd.TestKit.Time;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Several members in the test's event loop, with an in-memory network, in-memory disks and a manual clock.</summary>
internal sealed class RunningCluster : IAsyncDisposable
{
    private const int MaxTicks = 20_000;

    private readonly SortedDictionary<string, Node> _nodes = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, PieceResponder> _pieces = new(StringComparer.Ordinal); // By peer URL.
    private readonly MemberLoop _loop = MemberLoop.OfTest;
    private readonly Func<MemberOptions, MemberOptions> _adapt;
    private readonly Func<string, TimeSpan> _skewOf;

    private RunningCluster(Func<MemberOptions, MemberOptions> adapt, Func<string, TimeSpan> skewOf)
    {
        _adapt = adapt;
        _skewOf = skewOf;
        Network = new MemoryNetwork(Clock) { ServeHashRequest = HashAsync, ServePieces = ServePiecesAsync };
    }

    public TestClock Clock { get; } = new(new DateTimeOffset(2026, 11, 20, 12, 0, 0, TimeSpan.Zero));

    public MemoryNetwork Network { get; }

    /// <summary>Receives the log of each member started from now on.</summary>
    public ILoggerFactory Loggers { get; set; } = NullLoggerFactory.Instance;

    public IEnumerable<Member> Members => _nodes.Values.Where(node => node.Member is not null).Select(node => node.Member!);

    public Member this[string name] => _nodes[name].Member ?? throw new InvalidOperationException($"{name} does not run.");

    public static Task<RunningCluster> BootstrapAsync(params string[] names) => BootstrapAsync(static options => options, names);

    /// <summary>Bootstraps a cluster and advances the clock until all members have published their attributes.</summary>
    public static Task<RunningCluster> BootstrapAsync(Func<MemberOptions, MemberOptions> adapt, params string[] names) =>
        BootstrapAsync(adapt, static _ => TimeSpan.Zero, names);

    /// <summary>Bootstraps a cluster in which each member's wall clock is ahead of <see cref="Clock"/> by the given skew.</summary>
    public static async Task<RunningCluster> BootstrapAsync(
        Func<MemberOptions, MemberOptions> adapt, Func<string, TimeSpan> skewOf, params string[] names)
    {
        var cluster = new RunningCluster(adapt, skewOf);
        ImmutableArray<InitialMember> initialMembers = [.. names.Select(InitialMemberOf)];
        foreach (var name in names)
        {
            await cluster.StartAsync(name, options => options with { InitialCluster = initialMembers });
        }

        await cluster.PublishedAsync();
        return cluster;
    }

    /// <summary>Creates a cluster in which no member has started.</summary>
    public static RunningCluster Create(Func<MemberOptions, MemberOptions> adapt) => new(adapt, static _ => TimeSpan.Zero);

    public static InitialMember InitialMemberOf(string name) => new(name, [UrlOf(name)]);

    public static string UrlOf(string name) => $"http://{name}:2380";

    public MemoryFileSystem DiskOf(string name) => _nodes[name].Disk;

    public void ReplaceDisk(string name, MemoryFileSystem disk) => _nodes[name].Disk = disk;

    /// <summary>Returns the empty disk of a member that has not started yet.</summary>
    public MemoryFileSystem PrepareDisk(string name) => (_nodes[name] = new Node { Seed = (ulong)_nodes.Count + 1 }).Disk;

    public MemberOptions OptionsOf(string name) => _nodes[name].Options ?? throw new InvalidOperationException($"{name} never ran.");

    /// <summary>Starts a member on its disk, which is empty the first time.</summary>
    public async Task<Member> StartAsync(string name, Func<MemberOptions, MemberOptions> adapt)
    {
        if (!_nodes.TryGetValue(name, out var node))
        {
            _nodes.Add(name, node = new Node { Seed = (ulong)_nodes.Count + 1 });
        }

        var options = adapt(_adapt(node.Options ?? new MemberOptions
        {
            Name = name,
            DataDirectory = "/data",
            InitialCluster = [InitialMemberOf(name)],
            AdvertiseClientUrls = [$"http://{name}:2379"],
            AdvertisePeerUrls = [UrlOf(name)],
            Seed = node.Seed,
            Threads = _loop,
            DetectsPauses = false, // Tests let the clock jump.
            ServePieces = respond =>
            {
                _pieces[UrlOf(name)] = respond;
                return Task.FromResult<IAsyncDisposable>(new AsyncCleanup(() => _pieces.TryRemove(UrlOf(name), out _)));
            },
        }));
        var member = await Member.StartAsync(
            options, node.Disk, new OffsetClock(Clock, _skewOf(name)), Loggers, Network.Connect,
            Network, CancellationToken.None);
        (node.Member, node.Options) = (member, options);
        _pieces[UrlOf(name)] = member.ServePieces;
        Network.SetResponses(UrlOf(name), () => InquiryResponses.MembersOf(member), () => InquiryResponses.VersionOf(member));
        return member;
    }

    public Task<Member> RestartAsync(string name) => StartAsync(name, static options => options);

    /// <summary>Stops a member cleanly, advancing the clock as needed.</summary>
    public async Task StopAsync(string name)
    {
        var node = _nodes[name];
        var stopping = node.Member!.DisposeAsync().AsTask();
        await TickUntilAsync(() => stopping.IsCompleted, $"{name} to stop"); // A leader waits for a successor.
        await stopping;
        node.Member = null;
        _pieces.TryRemove(UrlOf(name), out _);
        Network.ClearResponses(UrlOf(name));
    }

    /// <summary>Stops a member but keeps it registered, so that the test and the other members can still query it.</summary>
    public Task TickUntilStoppedAsync(Member member) => TickUntilDoneAsync(Task.WhenAny(member.StopAsync()));

    /// <summary>Simulates a crash. The member's next start uses a copy of its disk as of this moment.</summary>
    public async Task CrashAsync(string name, CrashKind kind)
    {
        var node = _nodes[name];
        var id = node.Member!.Id;
        Network.Isolate(id);
        var crashedDisk = node.Disk.Crash(kind, node.Seed);
        await StopAsync(name);
        node.Disk = crashedDisk;
        Network.Reconnect(id);
    }

    /// <summary>Advances the clock until all running members follow one leader.</summary>
    public async Task<Member> LeaderAsync()
    {
        await TickUntilAsync(
            () => FindLeader() is { } leader && Members.All(member => member.Progress.Leader == leader.Id),
            "a leader that all follow");
        return FindLeader()!;
    }

    public Member? FindLeader() => Members.Where(member => member.Progress.Role == RaftRole.Leader)
        .MaxBy(member => member.Progress.Term);

    public Task PublishedAsync() => TickUntilAsync(
        () => Members.All(member => member.Published.IsCompletedSuccessfully)
            && Members.All(member => member.Cluster.Version is not null),
        "all members to publish themselves");

    /// <summary>Waits for the snapshot that is being saved, and for one that has become due meanwhile.</summary>
    public async Task SnapshotsSavedAsync(Member member)
    {
        await TickUntilAsync(() => !member.IsSavingSnapshot, "the running snapshot");
        await TickUntilAsync(() => !member.IsSavingSnapshot, "the next snapshot"); // It starts in the driver's next iteration.
    }

    /// <summary>Ticks until the condition holds. All members process each tick before the next.</summary>
    public async Task TickUntilAsync(Func<bool> condition, string what)
    {
        await SettleAsync();
        for (var ticks = 0; !condition(); ticks++)
        {
            Assert.True(ticks < MaxTicks, $"waited {MaxTicks} ticks in vain for {what}");
            Clock.Advance(TimeSpan.FromMilliseconds(100));
            await SettleAsync();
        }
    }

    public async Task TickAsync(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Clock.Advance(TimeSpan.FromMilliseconds(100));
            await SettleAsync();
        }
    }

    /// <summary>Proposes a command and advances the clock until it completes.</summary>
    public async Task<ProposalResult> DoAsync(Member member, V2Command command) =>
        await TickUntilDoneAsync(member.Proposals.ProposeAsync(command, CancellationToken.None).AsTask());

    public async Task<StoreEvent> PutAsync(Member member, string key, string value) =>
        Assert.IsType<V2WriteResult.Done>(Assert.IsType<ProposalResult.V2Applied>(
            await DoAsync(member, RunningMember.Put(key, value))).Result).Event;

    public async Task<T> TickUntilDoneAsync<T>(Task<T> task)
    {
        await TickUntilAsync(() => task.IsCompleted, "a response");
        return await task;
    }

    public static string? Read(Member member, string key) =>
        member.V2Store.Peek(KeySpaces.Client.Append(Encoding.UTF8.GetBytes(key)))?.Value is { } value
            ? Encoding.UTF8.GetString(value)
            : null;

    /// <summary>Waits until all members are idle, without advancing the clock.</summary>
    public Task SettleAsync() => _loop.WhenIdleAsync();

    public async ValueTask DisposeAsync()
    {
        foreach (var name in _nodes.Keys.ToList())
        {
            if (_nodes[name].Member is not null)
            {
                await StopAsync(name);
            }
        }
    }

    private async Task<RemoteHash?> HashAsync(string peerUrl, long revision) =>
        _nodes.GetValueOrDefault(new Uri(peerUrl).Host)?.Member is { } member
            ? (await member.V3.Hashes.ComputeForPeerAsync(revision, CancellationToken.None)).Hash
            : null;

    private async Task<byte[]?> ServePiecesAsync(string peerUrl, ReadOnlyMemory<byte> request)
    {
        if (!_pieces.TryGetValue(peerUrl, out var respond))
        {
            return null;
        }

        var response = respond(request);
        if (WorkerPool.IsOnWorker)
        {
            TestLoop.Block(response); // The caller would block the whole loop.
        }

        return await response;
    }

    private sealed class Node
    {
        public MemoryFileSystem Disk { get; set; } = new();

        public Member? Member { get; set; }

        public MemberOptions? Options { get; set; }

        public required ulong Seed { get; init; }
    }
}
