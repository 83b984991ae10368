using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Server.Logging;
using Netcd.Server.Options;

namespace Netcd.Server.Cluster;

/// <summary>Keeps and compares the settings that the other members have last reported, also while they are down. Thread-safe.</summary>
internal sealed class PeerSettings
{
    private readonly ClusterMembership _membership;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private volatile ImmutableDictionary<MemberId, Report> _reports = [];
    private volatile SharedSettings _own;
    private volatile SaferSettings _safer;

    public PeerSettings(ClusterMembership membership, SharedSettings own, ILogger logger)
    {
        _membership = membership;
        _logger = logger;
        _own = own;
        _safer = new SaferSettings([own]);
        membership.Changed += Refresh;
    }

    public SharedSettings Own => _own;

    public SaferSettings Safer => _safer;

    /// <summary>This member's, and those of the current members that have reported any.</summary>
    public IEnumerable<SharedSettings> All => _membership.Current.Members.Keys.Select(Of).OfType<SharedSettings>().Prepend(_own);

    /// <summary>The flags for which a peer has another value than this member.</summary>
    public IEnumerable<(MemberId Peer, string Flag)> Differences =>
        from id in _membership.Current.Members.Keys
        from flag in _own.FindDifferences(Of(id) ?? _own)
        select (id, flag);

    /// <summary>Returns null for a member that has reported none: an etcd member, or one that was not reached yet.</summary>
    public SharedSettings? Of(MemberId id) => id == _membership.Id ? _own : _reports.GetValueOrDefault(id)?.Peer;

    /// <summary>Changes a value of this member. It is logged only against new reports, since the peers may have changed it too.</summary>
    public void Change(string flag, string value)
    {
        using var scope = _gate.EnterScope();
        _own = new SharedSettings(_own.Values.SetItem(flag, value));
        Refresh();
    }

    /// <param name="peer">A member that has responded.</param>
    /// <param name="settings">What it has reported; null for nothing.</param>
    public void Record(MemberId peer, SharedSettings? settings)
    {
        using var scope = _gate.EnterScope();
        var report = settings is null ? null : new Report(_own, settings);
        foreach (var (flag, own, other) in report?.Differences.Except(_reports.GetValueOrDefault(peer)?.Differences ?? []) ?? [])
        {
            MemberLog.SettingDiffers(_logger, flag, own, other, peer);
        }

        var current = _reports.RemoveRange(_reports.Keys.Where(id => !_membership.Current.Members.ContainsKey(id)));
        _reports = report is null ? current.Remove(peer) : current.SetItem(peer, report);
        Refresh();
    }

    private void Refresh()
    {
        using var scope = _gate.EnterScope();
        _safer = new SaferSettings([.. All]);
    }

    /// <summary>A peer's settings, and this member's at that time.</summary>
    private sealed record Report(SharedSettings Own, SharedSettings Peer)
    {
        public IEnumerable<(string Flag, string Own, string Other)> Differences =>
            Own.FindDifferences(Peer).Select(flag => (flag, Own.Values[flag], Peer.Values[flag]));
    }
}
