using Netcd.Disk;
using Netcd.Mvcc.Commands;

namespace Netcd.Server.Compatibility.Versions;

/// <summary>
/// Which etcd release has shared the log from which index on. Its rules decide the entries that name none (decision 40). The driver
/// thread writes, and any thread reads.
/// </summary>
internal sealed class EtcdReleaseHistory(EtcdReleaseMarkers markers)
{
    private volatile IReadOnlyList<(ulong From, Version Release)> _history = markers.Read();
    private volatile bool _haveLeft = markers.HaveLeft;
    private ulong? _changesFrom = markers.ReadChangesFrom(); // Driver thread only.
    private ulong? _emptyKeysIgnoredFrom = markers.ReadEmptyKeysIgnoredFrom(); // Driver thread only.

    /// <summary>The release of the etcds that are members, or were last; null if there never was one.</summary>
    public Version? Latest => _history is [.., var last] ? last.Release : null;

    /// <summary>The release of the etcds that may still be members; null if there is none.</summary>
    public Version? Present => _haveLeft ? null : Latest;

    /// <summary>
    /// The index from which a grant that names no rules has <see cref="ApplyRules.SortsLikeGo"/>; 0 if none has. netcd up to 0.5.0 named
    /// none either, and a replay of what it applied must have the same result.
    /// </summary>
    public ulong GoSortFrom
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    } = markers.ReadGoSortFrom() ?? 0;

    /// <summary>Returns the release whose rules most of these etcds share, the newest in a tie. Null if there is no etcd.</summary>
    public static Version? Prevailing(IEnumerable<Version> releases) => releases
        .GroupBy(static release => (IsKnown: EtcdApplyRules.IsKnown(release), Rules: EtcdApplyRules.Of(release)))
        .OrderBy(static alike => (alike.Key.IsKnown, alike.Count(), alike.Max()))
        .LastOrDefault()?.Max();

    /// <summary>Returns the release that holds for a membership change. Those from before a take-over are replayed too.</summary>
    public Version? ReleaseOfChangeAt(ulong index) =>
        index >= _changesFrom && _history is [var first, ..] ? ReleaseAt(index) ?? first.Release : null;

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

    /// <summary>Returns the release of the etcd that has applied an entry in this directory before the take-over, or null.</summary>
    /// <remarks>Only after a take-over does <see cref="GoSortFrom"/> precede the first release.</remarks>
    public Version? PredecessorAt(ulong index) =>
        _history is [var first, ..] && index < first.From && SortRuleAt(index) != ApplyRules.None ? first.Release : null;

    /// <summary>Follows a release from an entry on that has not been applied yet. Durable on return, so a replay does the same.</summary>
    public void Follow(ulong from, Version release)
    {
        _haveLeft = markers.HaveLeft = false;
        IgnoreEmptyKeys(from);
        FollowInChanges(Latest is null ? 1 : from, release);
        if (release != Latest)
        {
            markers.Add(from, release);
            _history = markers.Read();
        }
    }

    /// <summary>
    /// Applies membership changes by the release from an entry on, if that makes a difference and has not begun. An older netcd applied
    /// them alike beside all releases, and a replay of what it applied must have the same result. Durable on return.
    /// </summary>
    public void FollowInChanges(ulong from, Version? release)
    {
        if (_changesFrom is null && EtcdApplyRules.UpdatesOnlyUrls(release))
        {
            markers.SetChangesFrom(from);
            _changesFrom = from;
        }
    }

    /// <summary>
    /// Whether an entry is applied as by netcd 0.1.0, which may have applied it before. That grants nothing new: a netcd checks before it
    /// proposes. An etcd does not, so it ends when one is seen.
    /// </summary>
    public bool HonorsEmptyKeysAt(ulong index) => !(index >= _emptyKeysIgnoredFrom);

    /// <summary>Ends <see cref="HonorsEmptyKeysAt"/> at an entry, unless it has ended. Durable on return.</summary>
    public void IgnoreEmptyKeys(ulong from)
    {
        if (_emptyKeysIgnoredFrom is null)
        {
            markers.SetEmptyKeysIgnoredFrom(from);
            _emptyKeysIgnoredFrom = from;
        }
    }

    /// <summary>Returns how an entry that names no rules sorts permissions.</summary>
    public ApplyRules SortRuleAt(ulong index) => GoSortFrom > 0 && index >= GoSortFrom ? ApplyRules.SortsLikeGo : ApplyRules.None;

    /// <summary>Sets <see cref="GoSortFrom"/>, unless it is set. Durable on return.</summary>
    public void SortLikeGo(ulong from)
    {
        if (GoSortFrom == 0 && from > 0)
        {
            markers.SetGoSortFrom(from);
            GoSortFrom = from;
        }
    }

    /// <summary>Records that every member is a netcd. The entries that the etcds proposed keep their rules. Durable on return.</summary>
    public void RecordDeparture() => _haveLeft = markers.HaveLeft = true;
}
