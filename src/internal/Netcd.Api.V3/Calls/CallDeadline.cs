using System.Diagnostics;
using System.Globalization;
using Grpc.Core;

namespace Netcd.Api.V3.Calls;

/// <summary>The deadline that a client sets with the <c>grpc-timeout</c> header.</summary>
internal static class CallDeadline
{
    public static readonly Status Exceeded = new(StatusCode.DeadlineExceeded, "context deadline exceeded");

    /// <summary>The monotonic clock that deadlines refer to.</summary>
    public static TimeSpan Now => Stopwatch.GetElapsedTime(startingTimestamp: 0);

    /// <summary>Parses a timeout such as <c>300m</c> into a deadline. An empty one is <see cref="TimeSpan.MaxValue"/>.</summary>
    public static bool TryParse(ReadOnlySpan<char> timeout, out TimeSpan deadline)
    {
        deadline = TimeSpan.MaxValue;
        if (timeout.IsEmpty)
        {
            return true;
        }

        if (TicksPer(timeout[^1]) is not { } unit
            || !long.TryParse(timeout[..^1], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var count))
        {
            return false;
        }

        var (now, ticks) = (Now, Math.Max(count * unit, 0));
        if (ticks < (TimeSpan.MaxValue - now).Ticks / 2)
        {
            deadline = now + TimeSpan.FromTicks((long)ticks);
        }

        return true;
    }

    /// <summary>Links <paramref name="aborted"/> to a timer for the deadline. Returns null if there is no deadline.</summary>
    public static CancellationTokenSource? StartTimer(CallMetadata origin, CancellationToken aborted)
    {
        var left = origin.Deadline - Now;
        if (left.TotalMilliseconds >= int.MaxValue)
        {
            return null;
        }

        var timer = CancellationTokenSource.CreateLinkedTokenSource(aborted);
        timer.CancelAfter(left > TimeSpan.Zero ? left : TimeSpan.Zero);
        return timer;
    }

    private static double? TicksPer(char unit) => unit switch
    {
        'H' => TimeSpan.TicksPerHour,
        'M' => TimeSpan.TicksPerMinute,
        'S' => TimeSpan.TicksPerSecond,
        'm' => TimeSpan.TicksPerMillisecond,
        'u' => TimeSpan.TicksPerMicrosecond,
        'n' => 0.01,
        _ => null,
    };
}
