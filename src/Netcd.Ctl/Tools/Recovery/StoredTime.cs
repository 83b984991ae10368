using System.Globalization;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Formats times from the store and the log, which are Unix nanoseconds.</summary>
internal static class StoredTime
{
    private const long NanosecondsPerTick = 100;

    /// <summary>Formats a time in UTC.</summary>
    public static string Format(long nanoseconds) =>
        DateTime.UnixEpoch.AddTicks(nanoseconds / NanosecondsPerTick).ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);
}
