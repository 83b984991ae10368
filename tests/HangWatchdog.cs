using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using Xunit.v3;

[assembly: HangWatchdog]

/// <summary>Ends the test host, and names its running tests, if none starts or ends for <c>NETCD_HANG_SECONDS</c>.</summary>
/// <remarks>Every test project compiles this file. VSTest's own watchdog is one more process per host, which polls.</remarks>
[AttributeUsage(AttributeTargets.Assembly)]
file sealed class HangWatchdogAttribute : BeforeAfterTestAttribute
{
    private static readonly ConcurrentDictionary<MethodInfo, bool> Running = [];
    private static long _lastEventMs = Environment.TickCount64;

    static HangWatchdogAttribute()
    {
        if (int.TryParse(Environment.GetEnvironmentVariable("NETCD_HANG_SECONDS"), CultureInfo.InvariantCulture, out var seconds))
        {
            new Thread(() => Watch(seconds)) { IsBackground = true, Name = "hang watchdog" }.UnsafeStart(); // The pool may hang too.
        }
    }

    public override void Before(MethodInfo methodUnderTest, IXunitTest test)
    {
        Running[methodUnderTest] = true;
        Volatile.Write(ref _lastEventMs, Environment.TickCount64);
    }

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        Running.TryRemove(methodUnderTest, out _);
        Volatile.Write(ref _lastEventMs, Environment.TickCount64);
    }

    private static void Watch(int seconds)
    {
        while (Volatile.Read(ref _lastEventMs) + (seconds * 1000L) - Environment.TickCount64 is > 0 and var leftMs)
        {
            Thread.Sleep(TimeSpan.FromMilliseconds(leftMs));
        }

        var names = Running.Keys.Select(static test => $"{test.ReflectedType}.{test.Name}").DefaultIfEmpty("a setup or a cleanup");
        Environment.FailFast($"Did not end in {seconds} s: {string.Join(", ", names)}");
    }
}
