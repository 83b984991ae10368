using System.Diagnostics;
using System.Globalization;

namespace Netcd.Ctl.Output.Progress;

/// <summary>Formats a progress line: <c>saving the snapshot: 1.2 of 10.0 GB, 240 MB/s, 37s left</c>.</summary>
internal static class ProgressText
{
    /// <summary>A longer estimate comes from a stall, and says nothing.</summary>
    private static readonly TimeSpan TimeLeftMax = TimeSpan.FromHours(99);

    /// <summary>Leaves out the least useful figures until the text is narrower than the terminal.</summary>
    public static string Format(ProgressReading reading, int columns)
    {
        var time = TimeLeft(reading) is { } left ? $"{Format(left)} left" : $"{Format(reading.Elapsed)} elapsed";
        var amount = reading.Unit is { } unit ? FormatAmount(reading, unit) : null;
        var rate = reading.PerSecond is { } perSecond ? FormatRate(perSecond, reading.Unit) : null;

        // Each character must take one column, and the name of a file may have any.
        var subject = string.Concat((reading.Part is null ? reading.Activity : $"{reading.Activity} ({reading.Part})")
            .Select(static letter => letter is >= ' ' and <= '~' ? letter : '?'));
        string[] texts =
        [
            reading is { HasBar: true, Total: > 0 and var total }
                ? $"{FormatBar(reading.Done, total)} {Join(rate, time)}"
                : $"{subject}: {Join(amount, rate, time)}",
            $"{subject}: {Join(amount, time)}",
            Join(amount, rate, time),
            Join(amount, time),
            time,
        ];
        return Array.Find(texts, text => text.Length < columns) ?? "";

        static string Join(params string?[] figures) => string.Join(", ", figures.OfType<string>());
    }

    private static string FormatBar(long done, long total)
    {
        const int Width = 30;
        return $"{done} of {total} [{new string('#', (int)(Width * done / total)),-Width}]";
    }

    private static TimeSpan? TimeLeft(ProgressReading reading) =>
        (reading.Total - reading.Done) / reading.PerSecond is > 0 and var seconds && seconds < TimeLeftMax.TotalSeconds
            ? TimeSpan.FromSeconds(Math.Ceiling(seconds))
            : null;

    private static string Format(TimeSpan time) =>
        time.TotalHours >= 1 ? $"{(long)time.TotalHours}h{time.Minutes:00}m"
        : time.TotalMinutes >= 1 ? $"{time.Minutes}m{time.Seconds:00}s"
        : $"{time.Seconds}s";

    private static string FormatAmount(ProgressReading reading, ProgressUnit unit)
    {
        var (size, format, name) = unit switch
        {
            ProgressUnit.Bytes => (reading.Total ?? reading.Done) >= 1e9 ? (1e9, "0.0", "GB") : (1e6, "0", "MB"),
            ProgressUnit.Keys => (1, "N0", "keys"),
            ProgressUnit.Revisions => (1, "N0", "revisions"),
            ProgressUnit.Writes => (1, "N0", "writes"),
            _ => throw new UnreachableException($"{unit} has no name."),
        };
        return reading.Total is { } total ? $"{Number(reading.Done)} of {Number(total)} {name}" : $"{Number(reading.Done)} {name}";

        string Number(long amount) => (amount / size).ToString(format, CultureInfo.InvariantCulture);
    }

    private static string FormatRate(double perSecond, ProgressUnit? unit)
    {
        var (rate, name) = unit == ProgressUnit.Bytes ? (perSecond / 1e6, " MB/s") : (perSecond, "/s");
        return rate.ToString(rate < 10 ? "0.#" : "N0", CultureInfo.InvariantCulture) + name;
    }
}
