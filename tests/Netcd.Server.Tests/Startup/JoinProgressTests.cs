using Netcd.Server.Snapshots;
using Netcd.Server.Startup;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Startup;

public sealed class JoinProgressTests
{
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly LineLogger _log = new();
    private readonly JoinProgress _progress;
    private SnapshotProgress? _snapshot;
    private (ulong Applied, ulong Committed) _indexes;

    public JoinProgressTests() => _progress = new JoinProgress(() => _snapshot, () => _indexes, _clock, _log);

    [Theory]
    [InlineData(0, false, "receiving the leader's snapshot: 500 MB at 50.0 MB/s; its size is not known yet")]
    [InlineData(2_000_000_000, false, "receiving the leader's snapshot: 500 of 2000 MB at 50.0 MB/s, about 30 s left")]
    [InlineData(499_000_000, false, "receiving the leader's snapshot: 500 of 500 MB at 50.0 MB/s, about 0 s left")]
    [InlineData(500_000_000, true, "loading the leader's snapshot of 500 MB")]
    public void A_snapshot_is_logged_with_its_rate_and_the_time_left(long expectedBytes, bool isLoading, string line)
    {
        _snapshot = new SnapshotProgress(_clock.GetTimestamp())
        {
            Bytes = 500_000_000,
            ExpectedBytes = expectedBytes,
            IsLoading = isLoading,
        };
        _clock.Advance(TimeSpan.FromSeconds(10));

        Assert.True(_progress.TryLog());
        Assert.EndsWith(line, Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3000, 11_000, "8000 entries behind, applying 200 a second, about 80 s left")]
    [InlineData(3000, 13_000, "10000 entries behind, applying 200 a second, but the cluster writes faster")]
    [InlineData(1000, 11_000, null)] // It is stuck.
    [InlineData(10_900, 11_000, null)] // It keeps up, so its own entry fails for another reason.
    public void Entries_are_logged_only_while_the_member_catches_up(ulong applied, ulong committed, string? line)
    {
        _indexes = (1000, 10_000);
        _progress.Begin();
        _clock.Advance(TimeSpan.FromSeconds(10));
        _indexes = (applied, committed);

        Assert.Equal(line is not null, _progress.TryLog());
        Assert.Equal(line, _log.Lines.SingleOrDefault()?.Split("catching up with the leader: ")[1]);
    }
}
