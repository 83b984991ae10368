namespace Netcd.Server.Backup;

/// <summary>Finds out whether a watch from an old revision could harm etcd.</summary>
/// <remarks>
/// For such a watch, etcd copies all later values into its memory at once, under the lock that writes need. No call reports their size. So
/// this walks back from the newest revision with short watches. Each goes as far as the rest of the limit allows for the largest requests.
/// </remarks>
public static class CatchUpCost
{
    /// <summary>etcd needs about three times as much for it, with the revisions that the watch repeats.</summary>
    public const long BytesMax = 12 * 1024 * 1024;

    /// <summary>etcd's default for <c>--max-request-bytes</c>.</summary>
    private const long RevisionBytesMax = 1536 * 1024;

    /// <summary>Each takes a tenth of a second. Beyond that, a snapshot is as quick.</summary>
    private const int StepsMax = 64;

    /// <summary>After this time, a short watch counts as failed.</summary>
    public static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns whether etcd's revisions after <paramref name="known"/> are within the limit.</summary>
    /// <param name="known">The revision before the watch's first.</param>
    /// <param name="newest">etcd's revision.</param>
    /// <param name="measureAsync">Returns the size of the revisions after one, at least up to the newest; null if it cannot.</param>
    public static async Task<bool> IsLowAsync(long known, long newest, Func<long, Task<long?>> measureAsync)
    {
        var (measuredAfter, bytes) = (newest, 0L);
        for (var steps = StepsMax; ; steps--)
        {
            var stride = (BytesMax - bytes) / RevisionBytesMax;
            if (measuredAfter - stride <= known && bytes <= BytesMax)
            {
                return true;
            }

            if (measuredAfter - (stride * steps) > known || stride <= 0)
            {
                return false;
            }

            measuredAfter -= stride;
            bytes = await measureAsync(measuredAfter) ?? BytesMax + 1;
        }
    }
}
