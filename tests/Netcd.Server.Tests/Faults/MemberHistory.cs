using System.Globalization;
using Netcd.Raft;
using Netcd.Server.Proposals;
using Netcd.Server.Startup;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Server.Tests.Faults;

/// <summary>A member's life with snapshots and several segments: it remembers what clients were promised.</summary>
/// <remarks>The keys are numbered and written in order, so that a state is valid if it ends before some number.</remarks>
/// <param name="dialect">Of its directory.</param>
/// <param name="servesV3">Whether every other key is one of the v3 API.</param>
internal sealed class MemberHistory(Dialect dialect, bool servesV3) : IAsyncDisposable
{
    public const int Writes = 30;

    private const int RequestBytesMax = 1_000_000;

    private RunningMember? _leftRunning;

    public MemberOptions Options { get; } = new()
    {
        Name = "default",
        DataDirectory = "/data",
        Dialect = dialect,
        SnapshotCount = 7,
        SegmentBytes = 1500,
        SnapshotsMax = 2,
        WalsMax = 2,
        ServesV3 = servesV3,
    };

    /// <summary>How many writes were tried.</summary>
    public int Tried { get; private set; }

    /// <summary>Those that were answered with success, by number.</summary>
    public List<int> Acknowledged { get; } = [];

    /// <summary>What ended the member before it had written all; null if nothing did.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>Starts a member on <paramref name="disk"/> and writes until all is written or the member ends.</summary>
    /// <param name="disk">Its disk, which a test may copy as a crash would leave it.</param>
    /// <param name="stopsCleanly">Whether the member stops then. If not, it runs until this is disposed of.</param>
    public async Task LiveAsync(MemoryFileSystem disk, bool stopsCleanly)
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

        while (Tried < Writes && !running.Member.Completion.IsCompleted)
        {
            await WriteAsync(running, Tried++);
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

    /// <summary>Checks a restarted member: a beginning of what was written, and all that was acknowledged.</summary>
    public void AssertKept(RunningMember running)
    {
        AssertBeginning(running);
        foreach (var number in Acknowledged)
        {
            Assert.True(Read(running, number) == Value(number), $"{Key(number)} was acknowledged and is gone");
        }
    }

    /// <summary>Checks that every key has its own value and that none is missing before one that is there.</summary>
    public void AssertBeginning(RunningMember running)
    {
        var ended = false;
        for (var number = 0; number < Tried; number++)
        {
            var value = Read(running, number);
            if (value is null)
            {
                // What was refused may be missing in the middle; what was acknowledged may not.
                ended |= Acknowledged.Contains(number);
            }
            else
            {
                Assert.Equal(Value(number), value);
                Assert.False(ended && Acknowledged.Contains(number), $"{Key(number)} is there, an earlier one is not");
            }
        }
    }

    private async Task WriteAsync(RunningMember running, int number)
    {
        var proposals = running.Member.Proposals;
        var result = IsOfV3(number)
            ? await proposals.ProposeRequestAsync(
                EntryKind.Put, RevisionTests.Put(Key(number), Value(number)), RequestBytesMax, CancellationToken.None)
            : await proposals.ProposeAsync(RunningMember.Put(Key(number), Value(number)), CancellationToken.None);
        if (result is ProposalResult.Applied or ProposalResult.Revised)
        {
            Acknowledged.Add(number);
        }
        else
        {
            running.Clock.Advance(running.Options.HeartbeatInterval); // The next try of a member whose disk was full.
        }
    }

    private string? Read(RunningMember running, int number) =>
        IsOfV3(number) ? RevisionTests.Read(running.Member, Key(number)) : running.Read(Key(number));

    private bool IsOfV3(int number) => servesV3 && number % 2 == 1;

    private static string Key(int number) => string.Create(CultureInfo.InvariantCulture, $"/k/{number}");

    private static string Value(int number) => string.Create(CultureInfo.InvariantCulture, $"{number}:{new string('v', 60)}");
}
