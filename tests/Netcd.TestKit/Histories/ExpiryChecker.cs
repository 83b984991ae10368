using System.Globalization;

namespace Netcd.TestKit.Histories;

/// <summary>A key expiry observed by a watch.</summary>
/// <param name="Where">Describes the watch, for reports.</param>
/// <param name="Key">The expired key.</param>
/// <param name="Value">Its last value.</param>
/// <param name="SeenAt">When it was observed, on the history's clock.</param>
public sealed record ObservedExpiry(string Where, string Key, string? Value, long SeenAt);

/// <summary>
/// Checks that no key expired early. The time from the write request to the watch event must be at least the TTL, minus the allowed
/// clock difference between members: 2% while one clock slews toward another, plus the delay of a heartbeat.
/// </summary>
public static class ExpiryChecker
{
    /// <summary>Checks expired keys. No two writes of a key may have the same value.</summary>
    /// <param name="history">At least all operations that gave these keys a TTL. Times are in microseconds.</param>
    /// <param name="expiries">The observed expiries. Unobserved ones are not checked.</param>
    /// <param name="delayMax">The maximum delay of a heartbeat.</param>
    public static Verdict Check(IReadOnlyCollection<Operation> history, IEnumerable<ObservedExpiry> expiries, TimeSpan delayMax)
    {
        ArgumentNullException.ThrowIfNull(history);
        ArgumentNullException.ThrowIfNull(expiries);
        var writes = history
            .Where(operation => operation.Value is not null && operation.IsWrite)
            .ToLookup(operation => (operation.Key, operation.Value));
        return expiries.Select(seen => FindViolation(seen, writes[(seen.Key, seen.Value)].FirstOrDefault(), delayMax))
            .OfType<string>().FirstOrDefault() is { } violation
            ? new Verdict { Violation = violation }
            : Verdict.Good;
    }

    private static string? FindViolation(ObservedExpiry seen, Operation? write, TimeSpan delayMax) => write switch
    {
        null => $"{seen.Where} showed {seen.Key} = {seen.Value} to expire, which nobody wrote.",
        { Ttl: null } => ViolationReport.Of($"{seen.Where} showed to expire at {seen.SeenAt} what had no TTL:", [write]),
        { Ttl: { } ttl }
            when seen.SeenAt < write.InvokedAt + (ttl.TotalMicroseconds * 0.98) - delayMax.TotalMicroseconds => ViolationReport.Of(
            string.Create(
                CultureInfo.InvariantCulture,
                $"Early: {seen.Where} showed at {seen.SeenAt} to expire what was to live for {ttl.TotalSeconds} s:"),
            [write]),
        _ => null,
    };
}
