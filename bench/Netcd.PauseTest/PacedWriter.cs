using System.Diagnostics;
using System.Globalization;
using System.Text;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;

namespace Netcd.PauseTest;

/// <summary>Writes at a fixed rate from one thread, as a member's driver does, and times each write.</summary>
internal sealed class PacedWriter(MvccStore store, int keys)
{
    public const int WritesPerSecond = 40_000;
    public const int ValueBytes = 256;

    private const int BatchesPerSecond = 1_000;

    private readonly byte[] _value = new byte[ValueBytes];
    private ulong _next;

    /// <summary>Puts the next key, in a deterministic pseudo-random order.</summary>
    public void Write()
    {
        var number = _next++ * 0x9E3779B97F4A7C15 % (ulong)keys;
        var key = Encoding.ASCII.GetBytes(number.ToString("'k'D10", CultureInfo.InvariantCulture));
        store.Apply(new PutRequest { Key = key, Value = _value });
    }

    /// <param name="seconds">How long to run.</param>
    /// <param name="background">Work that another thread repeats meanwhile.</param>
    public PauseResults Run(int seconds, Action? background)
    {
        using var done = new CancellationTokenSource();
        var other = background is null ? Task.CompletedTask : Task.Run(() => Repeat(background, done.Token));
        var times = new long[seconds * WritesPerSecond];
        var (pausesBefore, longest, collections) = (GC.GetTotalPauseDuration(), TimeSpan.Zero, GC.CollectionCount(0));
        var start = Stopwatch.GetTimestamp();
        for (var i = 0; i < times.Length; i++)
        {
            var due = start + (i / (WritesPerSecond / BatchesPerSecond) * Stopwatch.Frequency / BatchesPerSecond);
            while (Stopwatch.GetTimestamp() < due)
            {
                if (!store.ContinueCompaction()) // Like the driver, compact only when no write is pending.
                {
                    Thread.Sleep(0);
                }
            }

            Write();
            times[i] = Stopwatch.GetTimestamp() - due;
            if (GC.CollectionCount(0) != collections)
            {
                collections = GC.CollectionCount(0);
                longest = GC.GetGCMemoryInfo(GCKind.Any).PauseDurations.ToArray().Append(longest).Max();
            }
        }

        var pauses = GC.GetTotalPauseDuration() - pausesBefore;
        done.Cancel();
        other.Wait();
        Array.Sort(times);
        return new PauseResults(ToTimeSpan(times[^1]), ToTimeSpan(times[^(times.Length / 10_000)]), pauses, longest);
    }

    private static TimeSpan ToTimeSpan(long ticks) => Stopwatch.GetElapsedTime(0, ticks);

    private static void Repeat(Action action, CancellationToken done)
    {
        while (!done.IsCancellationRequested)
        {
            action();
        }
    }
}
