using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Raft.Messages;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Tests.Running;
using Netcd.TestKit.Files;
using Netcd.TestKit.Network;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Cluster;

/// <summary>The series that indicate a slow member rise when it is slow, and only then.</summary>
public sealed class DelayMetricsTests : IDisposable
{
    private readonly Meter _meter = new("test");

    public void Dispose() => _meter.Dispose();

    [Fact]
    public async Task A_read_index_without_a_response_is_slow_and_fails_when_the_leader_changes()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Meter = options.Name == "c" ? _meter : null }, "a", "b", "c");
        await MoveLeaderAsync(cluster, "a");
        await cluster.TickUntilDoneAsync(ReadAsync());
        Assert.Equal((0, 0), Counts());

        cluster.Network.ShouldDrop = static message => message.Type == MessageType.ReadIndexResponse;
        await cluster.TickUntilDoneAsync(ReadAsync()); // It succeeds through the log.
        Assert.Equal((1, 0), Counts());

        await MoveLeaderAsync(cluster, "b"); // A new leader gets a new chance.
        var read = ReadAsync();
        await cluster.SettleAsync();
        await MoveLeaderAsync(cluster, "a");
        await cluster.TickUntilDoneAsync(read);
        Assert.Equal(1, Counts().Failed);

        Task<ProposalResult.Failed?> ReadAsync() => cluster["c"].Proposals.ConfirmLeadershipAsync(default).AsTask();

        (long Slow, long Failed) Counts() => (Read("etcd_server_slow_read_indexes_total"), Read("etcd_server_read_indexes_failed_total"));
    }

    [Fact]
    public async Task An_apply_of_more_than_100_ms_is_slow_and_the_bytes_of_its_entry_are_counted()
    {
        var clock = new LaggingClock();
        var network = new MemoryNetwork(clock);
        await using var member = await Member.StartAsync(
            new MemberOptions { Name = "default", DataDirectory = "/data", Meter = _meter, Threads = MemberLoop.OfTest },
            new MemoryFileSystem(), clock, NullLoggerFactory.Instance, network.Connect, network, CancellationToken.None);
        await member.Published;
        var before = Read("etcd_disk_wal_write_bytes_total");

        await WriteAsync(new string('x', 10_000));
        Assert.InRange(Read("etcd_disk_wal_write_bytes_total") - before, 10_000, 11_000);
        Assert.Equal(0, Read("etcd_server_slow_apply_total"));

        clock.Step = TimeSpan.FromMilliseconds(101);
        await WriteAsync("slow");
        await WriteAsync("next"); // An apply is counted after its response.
        Assert.NotEqual(0, Read("etcd_server_slow_apply_total"));

        async Task WriteAsync(string value) => await member.Proposals.ProposeAsync(RunningMember.Put("/k", value), default);
    }

    private static async Task MoveLeaderAsync(RunningCluster cluster, string name)
    {
        if (await cluster.LeaderAsync() is var leader && leader != cluster[name])
        {
            await cluster.TickUntilDoneAsync(leader.TransferLeadershipAsync(cluster[name].Id));
        }

        await cluster.SettleAsync();
    }

    private long Read(string name)
    {
        long? found = null;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == _meter && instrument.Name == name)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => found = value);
        listener.Start();
        listener.RecordObservableInstruments();
        return Assert.NotNull(found);
    }

    /// <summary>A clock on which time passes only between two readings, and whose timers never fire.</summary>
    private sealed class LaggingClock : TimeProvider
    {
        private readonly TestClock _timers = new(DateTimeOffset.UnixEpoch);
        private long _ticks;

        public TimeSpan Step { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Add(ref _ticks, Step.Ticks);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            _timers.CreateTimer(callback, state, dueTime, period);
    }
}
