using System.Diagnostics.Metrics;
using Netcd.Server.Logging;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Tests.Hosting;

public sealed class GuardTests
{
    [Fact]
    public void The_manual_has_a_row_for_each_guard_and_the_list_of_tests_too() => Assert.All(
        ["docs/guards.md", "tests/guards.md"],
        static page => Assert.Equal(
            Enum.GetValues<Guard>().Select(GuardCounters.NameOf),
            from line in File.ReadLines(ServerProgram.InRepository(page))
            where line.StartsWith("| `", StringComparison.Ordinal)
            select line.Split('`')[1]));

    [Fact]
    public void A_guard_is_counted_logged_once_and_active_for_a_minute()
    {
        var (clock, log) = (new TestClock(DateTimeOffset.UnixEpoch), new LineLogger());
        var guards = new GuardCounters(clock, log);
        using var meter = new Meter("guards");
        guards.AddTo(meter);
        Assert.Empty(ReadNonZero(meter));

        guards.Report(Guard.QueueFull);
        guards.Report(Guard.QueueFull);
        clock.Advance(TimeSpan.FromSeconds(59));
        Assert.Equal(["netcd_guard_actions_total refuse queue_full 2", "netcd_guard_active refuse queue_full 1"], ReadNonZero(meter));
        Assert.StartsWith("guard queue_full is acting", Assert.Single(log.Lines), StringComparison.Ordinal);

        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(["netcd_guard_actions_total refuse queue_full 2"], ReadNonZero(meter));
    }

    private static List<string> ReadNonZero(Meter meter)
    {
        List<string> series = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meter)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
            series.AddRange(value == 0 ? [] : [$"{instrument.Name} {tags[0].Value} {tags[1].Value} {value}"]));
        listener.Start();
        listener.RecordObservableInstruments();
        return [.. series.Order(StringComparer.Ordinal)];
    }
}
