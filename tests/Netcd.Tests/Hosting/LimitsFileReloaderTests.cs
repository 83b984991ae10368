using System.Diagnostics.Metrics;
using System.Text;
using Netcd.Check;
using Netcd.Hosting;
using Netcd.Server.Compatibility.Checking;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Time;

namespace Netcd.Tests.Hosting;

public sealed class LimitsFileReloaderTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly RecordingLog _log = new();

    public void Dispose()
    {
        File.Delete(_file);
        _log.Dispose();
    }

    [Fact]
    public void A_change_is_applied_and_a_bad_or_missing_file_is_reported_once()
    {
        var applied = new List<int>();
        File.WriteAllText(_file, "user a requests=1\r\n", Encoding.Unicode);
        using var reloader = new LimitsFileReloader("--client-limits-file", _file, isNewMember: true, _clock, _log);
        reloader.Start(limits => applied.Add(limits.RuleCount));

        Change(() => File.WriteAllText(_file, "user a\nuser b requests=many"));
        Change(() => File.Delete(_file));
        Change(() => File.WriteAllText(_file, "user a\nuser b requests=2"));

        Assert.Equal([1, 2], applied);
        Assert.Equal(1, _log.Count($"{_file}: line 2: requests must be a whole number"));
        Assert.Equal(1, _log.Count("no such file or directory. The previous limits stay in force"));
    }

    [Fact]
    public void A_member_with_data_starts_without_the_limits_of_a_bad_file_and_gets_them_once_it_is_corrected()
    {
        File.WriteAllText(_file, "user alice watches=many");
        List<int> rules = [];
        using var reloader = new LimitsFileReloader("--client-limits-file", _file, isNewMember: false, _clock, _log);
        reloader.Start(limits => rules.Add(limits.RuleCount));
        _clock.Advance(LimitsFileReloader.Interval);
        Assert.True(_log.Has("line 1"));

        File.WriteAllText(_file, "user alice watches=9");
        _clock.Advance(2 * LimitsFileReloader.Interval);

        Assert.Equal([0, 1], rules);
    }

    [Fact]
    public void A_bad_file_prevents_the_start()
    {
        File.WriteAllText(_file, "mode strict");

        var failure = Assert.Throws<IOException>(
            () => new LimitsFileReloader("--client-limits-file", _file, isNewMember: true, _clock, _log));

        Assert.Equal($"--client-limits-file: {_file}: line 1: write 'mode log' or 'mode enforce'", failure.Message);
    }

    [Fact]
    public void A_bad_file_is_reported_by_the_log_a_metric_and_the_check_until_it_is_corrected()
    {
        using var meter = new Meter("limits");
        using var reloader = new LimitsFileReloader("--client-limits-file", _file, isNewMember: true, _clock, _log);
        reloader.AddMetrics(meter);
        reloader.Start(static _ => { });

        Change(() => File.WriteAllText(_file, "user a request=1"));
        for (var i = 0; i < LimitsFileReloader.ReminderPolls; i++)
        {
            _clock.Advance(LimitsFileReloader.Interval);
        }

        Assert.Equal(2, _log.Count("after a start there are none"));
        Assert.Equal([0, 0], Read(meter));
        var stop = Assert.Single(LimitsCheck.Run("--client-limits-file", _file, hasCertificates: false));
        Assert.Equal(CheckLevel.Stop, stop.Level);
        Assert.StartsWith($"--client-limits-file: {_file}: line 1: ", stop.Text, StringComparison.Ordinal);

        Change(() => File.WriteAllText(_file, "certificate a requests=1"));

        Assert.Equal([1, 1], Read(meter));
        Assert.Equal(1, _log.Count("line 1: certificate a never applies, because without --trusted-ca-file"));
        Assert.Equal(
            [CheckLevel.Ok, CheckLevel.Warning], LimitsCheck.Run("", _file, hasCertificates: false).Select(static found => found.Level));
    }

    private static List<long> Read(Meter meter)
    {
        var values = new List<long>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meter)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => values.Add(value));
        listener.Start();
        listener.RecordObservableInstruments();
        return values;
    }

    private void Change(Action change)
    {
        change();
        for (var i = 0; i < 4; i++)
        {
            _clock.Advance(LimitsFileReloader.Interval);
        }
    }
}
