using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Server.Logging;
using Netcd.Server.Options;

namespace Netcd.Server.Cluster;

/// <summary>Keeps and compares the settings that the other members have last reported, also while they are down. Thread-safe.</summary>
internal sealed class PeerSettings(ClusterMembership membership, SharedSettings own, ILogger logger)
{
    private readonly Lock _gate = new();
    private volatile ImmutableDictionary<MemberId, SharedSettings> _reported = [];

    public SharedSettings Own => own;

    /// <summary>This member's, and those of the current members that have reported any.</summary>
    public IEnumerable<SharedSettings> All => membership.Current.Members.Keys.Select(Of).OfType<SharedSettings>().Prepend(own);

    /// <summary>The flags for which a peer has another value than this member.</summary>
    public IEnumerable<(MemberId Peer, string Flag)> Differences =>
        from id in membership.Current.Members.Keys
        from flag in own.FindDifferences(Of(id) ?? own)
        select (id, flag);

    /// <summary>The longest of all members: what a shorter one deletes does not come back.</summary>
    public TimeSpan BackupRetention => All.Max(static member => member.Retention);

    /// <summary>Extends this member's rule to the longest that a peer has in the same mode.</summary>
    public CompactionRule Extend(CompactionRule rule) => rule.Revisions > 0
        ? rule with { Revisions = All.Select(static member => member.CompactionRule.Revisions).Append(rule.Revisions).Max() }
        : rule with { Period = All.Select(static member => member.CompactionRule.Period).Append(rule.Period).Max() };

    /// <summary>Returns null for a member that has reported none: an etcd, an older netcd, or one that was not reached yet.</summary>
    public SharedSettings? Of(MemberId id) => id == membership.Id ? own : _reported.GetValueOrDefault(id);

    /// <param name="peer">A member that has responded.</param>
    /// <param name="settings">What it has reported; null for nothing.</param>
    public void Record(MemberId peer, SharedSettings? settings)
    {
        using var scope = _gate.EnterScope();
        var before = _reported.GetValueOrDefault(peer, own);
        foreach (var flag in own.FindDifferences(settings ?? own))
        {
            if (settings?.Values[flag] is { } value && before.Values.GetValueOrDefault(flag) != value)
            {
                MemberLog.SettingDiffers(logger, flag, own.Values[flag], value, peer);
            }
        }

        var current = _reported.RemoveRange(_reported.Keys.Where(id => !membership.Current.Members.ContainsKey(id)));
        _reported = settings is null ? current.Remove(peer) : current.SetItem(peer, settings);
    }
}
