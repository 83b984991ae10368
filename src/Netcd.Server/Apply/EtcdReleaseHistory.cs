using Netcd.Disk;
using Netcd.Mvcc.Commands;

namespace Netcd.Server.Apply;

/// <summary>
/// Which etcd release has shared the log from which index on. Its rules decide the entries that name none (decision 40). The driver
/// thread writes, and any thread reads.
/// </summary>
internal sealed class EtcdReleaseHistory(EtcdReleaseMarkers markers)
{
    private volatile IReadOnlyList<(ulong From, Version Release)> _history = markers.Read();

    /// <summary>The release of the etcds that are members, or were last; null if there never was one.</summary>
    public Version? Latest => _history is [.., var last] ? last.Release : null;

    /// <summary>Returns the release whose rules most of these etcds share, the newest in a tie. Null if there is no etcd.</summary>
    public static Version? Prevailing(IEnumerable<Version> releases) => releases
        .GroupBy(static release => (IsKnown: EtcdApplyRules.IsKnown(release), Rules: EtcdApplyRules.Of(release)))
        .OrderBy(static alike => (alike.Key.IsKnown, alike.Count(), alike.Max()))
        .LastOrDefault()?.Max();

    /// <summary>Returns the release that holds for an entry, or null if no etcd has shared the log up to there.</summary>
    public Version? ReleaseAt(ulong index)
    {
        var history = _history;
        for (var i = history.Count - 1; i >= 0; i--)
        {
            if (history[i].From <= index)
            {
                return history[i].Release;
            }
        }

        return null;
    }

    /// <summary>Follows a release from an entry on that has not been applied yet. Durable on return, so a replay does the same.</summary>
    public void Follow(ulong from, Version release)
    {
        if (release != Latest)
        {
            markers.Add(from, release);
            _history = markers.Read();
        }
    }
}
