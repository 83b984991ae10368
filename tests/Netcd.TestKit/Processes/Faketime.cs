using System.Globalization;

namespace Netcd.TestKit.Processes;

/// <summary>Environment variables that skew a program's wall clock (Debian's libfaketime). Its timers are unaffected.</summary>
public static class Faketime
{
    private const string Libraries = "/usr/lib";

    /// <summary>Sets the clock ahead, or back if the difference is negative.</summary>
    public static IReadOnlyDictionary<string, string> Ahead(TimeSpan difference) => new Dictionary<string, string>
    {
        ["LD_PRELOAD"] = Library(),
        ["FAKETIME"] = string.Create(CultureInfo.InvariantCulture, $"{difference.TotalSeconds:+0;-0}"),
        ["FAKETIME_DONT_FAKE_MONOTONIC"] = "1",
        ["FAKETIME_FORCE_MONOTONIC_FIX"] = "0", // With it, every timed wait of .NET ends at once.
    };

    private static string Library() =>
        Directory.GetDirectories(Libraries)
            .Select(folder => Path.Combine(folder, "faketime", "libfaketime.so.1"))
            .FirstOrDefault(File.Exists)
        ?? throw new FileNotFoundException($"No faketime/libfaketime.so.1 below {Libraries}: run eng/install-test-tools.sh.");
}
