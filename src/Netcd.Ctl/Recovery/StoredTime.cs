using System.Globalization;

namespace Netcd.Ctl.Recovery;

/// <summary>Times as the store and the log have them: nanoseconds since 1970.</summary>
internal static class StoredTime
{
    private const long NanosecondsPerTick = 100;

    /// <summary>As text, in UTC.</summary>
    public static string Of(long nanoseconds) =>
        DateTime.UnixEpoch.AddTicks(nanoseconds / NanosecondsPerTick).ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);
}
