using System.Globalization;
using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Server.Tests.Faults;

/// <summary>Runs a member through enough writes for snapshots and several WAL segments, and records which were acknowledged.</summary>
/// <remarks>Keys are numbered and written in order, so a valid state is a prefix of the writes.</remarks>
/// <param name="dialect">The dialect of the data directory.</param>
/// <param name="servesV3">Whether every second key is a v3 key.</param>
internal sealed class MemberHistory(Dialect dialect, bool servesV3) : IAsyncDisposable
{
    public const int Writes = 30;

    private const int MaxRequestBytes = 1_000_000;

    private RunningMember? _leftRunning;

    public MemberOptions Options { get; } = new()
    {
        Name = "default",
        Repairs = false,
        DataDirectory = "/data",
        Dialect = dialect,
        SnapshotCount = 7,
        SegmentBytes = 1500,
        SnapshotsMax = 2,
        WalsMax = 2,
        ServesV3 = servesV3,
    };

    /// <summary>The number of writes attempted.</summary>
    public int Attempted { get; private set; }

    /// <summary>The numbers of the acknowledged writes.</summary>
    public List<int> Acknowledged { get; } = [];

    /// <summary>The error that stopped the member before the last write, or null.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Starts a member on <paramref name="disk"/> and writes until all writes are done or the member stops.</summary>
    /// <param name="disk">The member's disk, which a test may copy to simulate a crash.</param>
    /// <param name="stopsCleanly">Whether to stop the member afterwards. If false, it runs until this object is disposed.</param>
    public async Task RunAsync(MemoryFileSystem disk, bool stopsCleanly)
    {
        RunningMember running;
        try
        {
            running = await RunningMember.StartAsync(disk, Options);
        }
        catch (Exception failure) when (failure is IOException or MemberStartException)
        {
            Failure = failure;
            return;
        }

        while (Attempted < Writes && !running.Member.Completion.IsCompleted)
        {
            await WriteAsync(running, Attempted++);
        }

        if (running.Member.Completion.IsCompleted)
        {
            Failure = await Assert.ThrowsAnyAsync<IOException>(() => running.Member.Completion);
        }
        else if (!stopsCleanly)
        {
            _leftRunning = running;
            return;
        }

        await running.DisposeAsync();
    }

    public ValueTask DisposeAsync() => _leftRunning?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>Checks that a restarted member has a prefix of the writes, including all acknowledged ones.</summary>
    public void AssertKept(RunningMember running)
    {
        AssertPrefix(running);
        foreach (var number in Acknowledged)
        {
            Assert.True(Read(running, number) == Value(number), $"{Key(number)} was acknowledged and is gone");
        }
    }

    /// <summary>Checks that the member has a prefix of the writes: each key has the right value, and there are no gaps.</summary>
    public void AssertPrefix(RunningMember running)
    {
        var prefixEnded = false;
        for (var number = 0; number < Attempted; number++)
        {
            var value = Read(running, number);
            if (value is null)
            {
                // Rejected writes may be missing in the middle, but acknowledged ones may not.
                prefixEnded |= Acknowledged.Contains(number);
            }
            else
            {
                Assert.Equal(Value(number), value);
                Assert.False(prefixEnded && Acknowledged.Contains(number), $"{Key(number)} is there, an earlier one is not");
            }
        }
    }

    private async Task WriteAsync(RunningMember running, int number)
    {
        var proposals = running.Member.Proposals;
        var result = IsV3Key(number)
            ? await proposals.ProposeRequestAsync(
                EntryKind.Put, V3ReplicationTests.Put(Key(number), Value(number)), MaxRequestBytes, CancellationToken.None)
            : await proposals.ProposeAsync(RunningMember.Put(Key(number), Value(number)), CancellationToken.None);
        if (result is ProposalResult.V2Applied or ProposalResult.V3Applied)
        {
            Acknowledged.Add(number);
        }
        else
        {
            running.Clock.Advance(running.Options.HeartbeatInterval); // Triggers the retry of a member whose disk was full.
        }
    }

    private string? Read(RunningMember running, int number) =>
        IsV3Key(number) ? V3ReplicationTests.Read(running.Member, Key(number)) : running.Read(Key(number));

    private bool IsV3Key(int number) => servesV3 && number % 2 == 1;

    private static string Key(int number) => string.Create(CultureInfo.InvariantCulture, $"/k/{number}");

    private static string Value(int number) => string.Create(CultureInfo.InvariantCulture, $"{number}:{new string('v', 60)}");
}
