using Netcd.Disk.Files;
using Netcd.Server.Entries;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Tests.Running;
using Netcd.Store.V2;
using Netcd.Store.V2.Events;
using Netcd.Store.V2.Watching;
using Netcd.TestKit.Files;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Network;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests;

/// <summary>A member with an in-memory disk and a test clock.</summary>
internal sealed class RunningMember : IAsyncDisposable
{
    private readonly IFileSystem _files;

    private RunningMember(Member member, IFileSystem files, TestClock clock, MemberOptions options)
    {
        Member = member;
        _files = files;
        Clock = clock;
        Options = options;
    }

    public Member Member { get; private set; }

    public TestClock Clock { get; }

    public MemberOptions Options { get; }

    public required RecordingLog Log { get; init; }

    public static Task<RunningMember> StartAsync() => StartAsync(new MemoryFileSystem());

    public static Task<RunningMember> StartAsync(IFileSystem files) => StartAsync(files, snapshotCount: 100_000);

    public static Task<RunningMember> StartAsync(IFileSystem files, ulong snapshotCount) =>
        StartAsync(files, new MemberOptions { Name = "default", DataDirectory = "/data", SnapshotCount = snapshotCount });

    public static async Task<RunningMember> StartAsync(IFileSystem files, MemberOptions options)
    {
        var clock = new TestClock(new DateTimeOffset(2026, 11, 20, 12, 0, 0, TimeSpan.Zero));
        var log = new RecordingLog();
        return new RunningMember(await StartAsync(options, files, clock, log), files, clock, options) { Log = log };
    }

    public async Task RestartAsync()
    {
        await Member.DisposeAsync();
        Member = await StartAsync(Options, _files, Clock, Log);
    }

    /// <summary>Advances the clock tick by tick until <paramref name="condition"/> is true.</summary>
    public async Task TickUntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition())
        {
            Clock.Advance(Options.HeartbeatInterval);
            await MemberLoop.OfTest.WhenIdleAsync();
        }
    }

    public async Task<StoreEvent> ExecuteAsync(V2Command command) =>
        Assert.IsType<V2WriteResult.Done>(Assert.IsType<ProposalResult.V2Applied>(
            await Member.Proposals.ProposeAsync(command, CancellationToken.None)).Result).Event;

    public Task<StoreEvent> PutAsync(string key, string value) => ExecuteAsync(Put(key, value));

    public static V2Command Put(string key, string value) => new()
    {
        Method = V2Method.Put,
        Path = KeySpaces.Client.Append(System.Text.Encoding.UTF8.GetBytes(key)),
        Value = System.Text.Encoding.UTF8.GetBytes(value),
    };

    public string? Read(string key) =>
        Member.V2Store.Peek(KeySpaces.Client.Append(System.Text.Encoding.UTF8.GetBytes(key)))?.Value is { } value
            ? System.Text.Encoding.UTF8.GetString(value)
            : null;

    /// <summary>Waits for the next event of a key. The watch is registered before this method returns its task.</summary>
    public async Task<StoreEvent> NextEventAsync(string key)
    {
        var result = Member.V2Store.Watch(
            KeySpaces.Client.Append(System.Text.Encoding.UTF8.GetBytes(key)), recursive: false, stream: false, sinceIndex: 0);
        using var watcher = Assert.IsType<V2WatchResult.Watching>(result).Watcher;
        return Assert.IsType<StoreEvent>(await watcher.NextAsync(CancellationToken.None));
    }

    public ValueTask DisposeAsync() => Member.DisposeAsync();

    private static async Task<Member> StartAsync(MemberOptions options, IFileSystem files, TestClock clock, RecordingLog log)
    {
        var network = new MemoryNetwork(clock);
        var member = await Member.StartAsync(
            options with { Threads = MemberLoop.Threads, DetectsPauses = false }, // Tests let the clock jump.
            files, clock, log, network.Connect, network, CancellationToken.None);
        try
        {
            await member.Published;
            return member;
        }
        catch
        {
            await member.DisposeAsync();
            throw;
        }
    }
}
