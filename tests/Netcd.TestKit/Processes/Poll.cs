using System.Diagnostics;

namespace Netcd.TestKit.Processes;

/// <summary>Waits for an observable condition instead of a fixed time.</summary>
public static class Poll
{
    /// <summary>How long a condition may take before the test fails. Generous, because machines can be slow.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    private const int IntervalMsMin = 10;
    private const int IntervalMsMax = 50;

    /// <summary>Polls until <paramref name="probe"/> returns a non-null value.</summary>
    /// <exception cref="TimeoutException">
    /// The deadline passed. The message contains <paramref name="what"/> and the text from <paramref name="explain"/>.
    /// </exception>
    public static Task<T> UntilAsync<T>(string what, Func<Task<T?>> probe, Func<string> explain)
        where T : class => UntilAsync(what, probe, explain, Deadline);

    /// <summary>Polls with a custom deadline.</summary>
    public static async Task<T> UntilAsync<T>(string what, Func<Task<T?>> probe, Func<string> explain, TimeSpan deadline)
        where T : class
    {
        var clock = Stopwatch.StartNew();
        while (true)
        {
            if (await probe() is { } found)
            {
                return found;
            }

            if (clock.Elapsed > deadline)
            {
                throw new TimeoutException($"Gave up waiting until {what}.\n{explain()}");
            }

            await Task.Delay((int)Math.Clamp(clock.ElapsedMilliseconds / 10, IntervalMsMin, IntervalMsMax)); // A long wait costs less.
        }
    }

    /// <summary>Polls until <paramref name="condition"/> is true.</summary>
    public static Task UntilAsync(string what, Func<bool> condition) =>
        UntilAsync(what, () => Task.FromResult(condition() ? "yes" : null), explain: () => string.Empty);

    /// <summary>Waits for a text in the log of a running process, which may arrive after the response that it belongs to.</summary>
    public static Task UntilLoggedAsync(string text, Func<string> readLog) => UntilAsync(
        $"the log has \"{text}\"", () => Task.FromResult(readLog().Contains(text, StringComparison.Ordinal) ? text : null), readLog);
}
