using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Options;
using Netcd.Server.Tests.Cluster;
using Netcd.Server.Tests.Running;
using Netcd.TestKit.Files;
using Netcd.TestKit.Network;
using Netcd.TestKit.Time;
using Netcd.Transport;

namespace Netcd.Server.Tests.Fuzzing;

/// <summary>One member of three, in memory. The test plays the other two, one message at a time, so a run is deterministic.</summary>
internal sealed class ScriptedMember : IAsyncDisposable
{
    private readonly TestClock _clock = new(new DateTimeOffset(2026, 11, 20, 12, 0, 0, TimeSpan.Zero));

    private ScriptedMember(MemoryFileSystem disk) => Disk = disk;

    public MemoryFileSystem Disk { get; }

    public Member Member { get; private set; } = null!;

    public IPeerReceiver Receiver { get; private set; } = null!;

    public IReadOnlyList<MemberId> Peers { get; private set; } = [];

    /// <summary>The last entry that <see cref="CommitAsync"/> sent.</summary>
    public EntryId Last { get; private set; } = new(Term: 1, Index: 3);

    public static async Task<ScriptedMember> StartAsync(MemoryFileSystem? disk = null)
    {
        var scripted = new ScriptedMember(disk ?? new MemoryFileSystem());
        var network = new MemoryNetwork(scripted._clock);
        var options = new MemberOptions
        {
            Name = "a",
            DataDirectory = "/data",
            InitialCluster = [RunningCluster.InitialMemberOf("a"), RunningCluster.InitialMemberOf("b"),
                RunningCluster.InitialMemberOf("c")],
            AdvertiseClientUrls = ["http://a:2379"],
            AdvertisePeerUrls = [RunningCluster.UrlOf("a")],
            ServesV3 = true,
            SnapshotCount = 40,
            Seed = 1,
            Threads = MemberLoop.OfTest,
        };
        var member = scripted.Member = await Member.StartAsync(
            options,
            scripted.Disk,
            scripted._clock,
            NullLoggerFactory.Instance,
            (transport, receiver) => network.Connect(transport, scripted.Receiver = receiver),
            network,
            CancellationToken.None);
        await scripted.SettleAsync();
        scripted.Peers = [.. member.Cluster.Members.Keys.Where(id => id != member.Id)];
        return scripted;
    }

    /// <summary>Sends an entry as the leader of term 2, and has it applied.</summary>
    public Task CommitAsync(ReadOnlyMemory<byte> data, EntryType type = EntryType.Normal)
    {
        var previous = Last;
        Last = new EntryId(Term: 2, previous.Index + 1);
        return StepAsync(new Message
        {
            Type = MessageType.Append,
            From = Peers[0],
            To = Member.Id,
            Term = Last.Term,
            Previous = previous,
            Entries = [new Entry { Type = type, Id = Last, Data = data }],
            Commit = Last.Index,
        });
    }

    /// <summary>Delivers a message. Throws what stopped the member, if it did stop.</summary>
    public Task StepAsync(Message message)
    {
        Receiver.TryReceive(message);
        return SettleAsync();
    }

    public Task TickAsync()
    {
        _clock.Advance(TimeSpan.FromMilliseconds(100));
        return SettleAsync();
    }

    public async ValueTask DisposeAsync()
    {
        var stopping = Member.DisposeAsync().AsTask();
        while (!Member.Completion.IsCompleted) // A leader first waits for a successor.
        {
            _clock.Advance(TimeSpan.FromMilliseconds(100));
            await MemberLoop.OfTest.WhenIdleAsync();
        }

        await stopping;
    }

    private async Task SettleAsync()
    {
        await MemberLoop.OfTest.WhenIdleAsync();
        if (Member.Completion.IsCompleted)
        {
            await Member.Completion;
        }
    }
}
