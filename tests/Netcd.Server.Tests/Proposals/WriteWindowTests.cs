using Netcd.Server.Admission;
using Netcd.Server.Proposals;

namespace Netcd.Server.Tests.Proposals;

public sealed class WriteWindowTests
{
    private const int Wanted = 1000;

    /// <summary>A write takes the round trip, or as long as the member needs for all that are in flight.</summary>
    [Theory]
    [InlineData(100, 50_000, Wanted, Wanted)] // The network is the limit: nothing is held back.
    [InlineData(10, 50_000, 500, 650)] // What a round trip holds, and a short queue.
    [InlineData(1, 10_000, 128, 192)] // The member is the limit.
    public void The_window_grows_for_as_long_as_writes_get_no_slower(int roundTripMs, int writesPerSecond, int least, int most)
    {
        var window = new WriteWindow();
        var inFlight = 0;
        for (var tick = 0; tick < 100; tick++)
        {
            inFlight = CountFitting(window);
            window.OnCompleted(TimeSpan.FromMilliseconds(Math.Max(roundTripMs, 1000.0 * inFlight / writesPerSecond)));
            window.Tick(isContended: true, isHolding: inFlight < Wanted, inFlight * Requester.RequestCost, syncTime: TimeSpan.Zero);
        }

        Assert.InRange(inFlight, least, most);
    }

    /// <summary>The first writes find the disk idle. Under load, each also waits for the sync that runs.</summary>
    [Fact]
    public void Waiting_for_a_running_sync_is_not_taken_for_a_queue()
    {
        var window = new WriteWindow();
        var sync = TimeSpan.FromMilliseconds(60);
        for (var tick = 0; tick < 30; tick++)
        {
            window.OnCompleted(tick % 5 == 0 ? sync : 2 * sync);
            window.Tick(isContended: true, isHolding: true, CountFitting(window) * Requester.RequestCost, sync);
        }

        Assert.Equal(Wanted, CountFitting(window));
    }

    [Fact]
    public void The_queue_from_before_a_contention_is_not_taken_for_a_long_round_trip()
    {
        var window = new WriteWindow();
        window.OnCompleted(TimeSpan.FromMilliseconds(100));
        window.Tick(isContended: false, isHolding: false, Wanted * Requester.RequestCost, syncTime: TimeSpan.Zero);

        window.OnCompleted(TimeSpan.FromMilliseconds(100));
        window.Tick(isContended: true, isHolding: true, WriteWindow.FullCost, syncTime: TimeSpan.Zero);

        Assert.Equal(128, CountFitting(window));
    }

    private static int CountFitting(WriteWindow window) =>
        Enumerable.Range(0, Wanted).Count(count => window.HasRoom(count * Requester.RequestCost, Wanted * Requester.RequestCost));
}
