using System.Diagnostics.Metrics;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace Netcd.Server.Logging;

/// <summary>Shows what each guard of one server does: in two metrics, which doctor reads, and in the log. Thread-safe.</summary>
public sealed class GuardCounters(TimeProvider time, ILogger logger)
{
    /// <summary>A guard counts as active for so long after it has acted.</summary>
    private static readonly TimeSpan ActiveTime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    private readonly Counter[] _counters = [.. Enum.GetValues<Guard>().Select(static guard => new Counter(guard))];

    public static string NameOf(Guard guard) => JsonNamingPolicy.SnakeCaseLower.ConvertName(guard.ToString());

    public long CountOf(Guard guard) => Volatile.Read(ref _counters[(int)guard].Actions);

    /// <summary>Counts that a guard has acted, and logs it at a limited rate. Takes no lock.</summary>
    public void Report(Guard guard)
    {
        var (counter, now) = (_counters[(int)guard], time.GetTimestamp());
        Volatile.Write(ref counter.ActedAt, now);
        var actions = Interlocked.Increment(ref counter.Actions);
        var loggedAt = Volatile.Read(ref counter.LoggedAt);
        if (!IsWithin(LogInterval, loggedAt) && Interlocked.CompareExchange(ref counter.LoggedAt, now, loggedAt) == loggedAt)
        {
            var level = ActionOf(guard) == "refuse" ? LogLevel.Warning : LogLevel.Information;
            var name = NameOf(guard);
            MemberLog.GuardActed(logger, level, name, actions);
        }
    }

    /// <summary>Reports a refusal, and returns it.</summary>
    public T Report<T>(Guard guard, T refusal)
    {
        Report(guard);
        return refusal;
    }

    public void AddTo(Meter meter)
    {
        ArgumentNullException.ThrowIfNull(meter);
        meter.CreateObservableCounter(
            "netcd_guard_actions_total", () => Observe(counter => CountOf(counter.Guard)), unit: null,
            "How often a guard has refused, closed or delayed something.");
        meter.CreateObservableGauge(
            "netcd_guard_active", () => Observe(counter => IsWithin(ActiveTime, Volatile.Read(ref counter.ActedAt)) ? 1 : 0), unit: null,
            "Whether a guard has acted within the last minute.");
    }

    private static string ActionOf(Guard guard) => guard switch
    {
        Guard.BusyPool or Guard.Fairness or Guard.DiskBacklog or Guard.BackgroundPacer => "delay",
        Guard.StalledClient or Guard.LeaseQuorum => "timeout",
        _ => "refuse",
    };

    private bool IsWithin(TimeSpan period, long timestamp) => timestamp != long.MinValue && time.GetElapsedTime(timestamp) < period;

    private IEnumerable<Measurement<long>> Observe(Func<Counter, long> read) => _counters.Select(counter => new Measurement<long>(
        read(counter), new("action", ActionOf(counter.Guard)), new("guard", NameOf(counter.Guard))));

    private sealed class Counter(Guard guard)
    {
        public long Actions;
        public long ActedAt = long.MinValue;
        public long LoggedAt = long.MinValue;

        public Guard Guard => guard;
    }
}
