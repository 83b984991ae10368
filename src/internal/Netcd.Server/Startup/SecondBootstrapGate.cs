using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Scheduling;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Keeps a member with data from a second bootstrap of its cluster, where one side has no history ID. Thread-safe.</summary>
/// <remarks>
/// Suppose that A has run as an etcd, and is down while B and C lose their disks and bootstrap again. A has no ID that could conflict with
/// theirs. But its log has committed its client URLs, which every later leader of its history knows (Raft §5.4), and B and C list none.
/// So A asks before it listens, and drops the sender's messages meanwhile. Raft retries. A keeps asking, so a peer that only lagged
/// is admitted once it has caught up (decision 87).
/// </remarks>
internal sealed class SecondBootstrapGate(
    ulong? publishedIndex, HistoryGate gate, ClusterMembership membership, IClusterInquiry inquiry, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Also the time that a peer gets to apply what it has committed.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly HashSet<MemberId> _asked = [];
    private readonly Dictionary<MemberId, Verdict> _verdicts = [];
    private HistoryId _cleared;
    private volatile bool _hasClearedLeader;

    private enum Verdict
    {
        None,
        SameHistory,
        Silent,
        Suspected,
        OtherHistory,
    }

    public bool Admits(Message message)
    {
        var theirs = message.History.GetValueOrDefault();
        if (publishedIndex is null || (theirs.Value != 0 && gate.Own.Value != 0))
        {
            return true;
        }

        // Without an ID, nothing shows when to ask again. So only the first leader is asked.
        var isFromLeader = message.Type is MessageType.Append or MessageType.Heartbeat or MessageType.Snapshot;
        if (!HasBothParts(theirs) && (_hasClearedLeader || !isFromLeader))
        {
            return true;
        }

        using var scope = _gate.EnterScope();
        if ((HasBothParts(theirs) && theirs == _cleared) || !membership.Current.Members.TryGetValue(message.From, out var sender))
        {
            return true;
        }

        if (_verdicts.GetValueOrDefault(sender.Id) == Verdict.OtherHistory)
        {
            gate.ReportRefusal(message);
        }

        if (_asked.Add(sender.Id))
        {
            new BackgroundJob("check of a peer's history", JobFailure.IsLogged, time, logger).Start(() => AskAsync(sender, theirs));
        }

        return false;
    }

    /// <summary>A bootstrap or restore gives such an ID. A value alone was chosen only after every member had reported.</summary>
    private static bool HasBothParts(HistoryId history) => history is { Value: not 0, BaseRevision: not 0 };

    private async Task AskAsync(MemberRecord sender, HistoryId theirs)
    {
        try
        {
            if (Record(sender.Id, theirs, await ProbeAsync(sender, theirs)) is Verdict.Suspected or Verdict.OtherHistory)
            {
                await Task.Delay(RetryInterval, time);
            }
        }
        finally
        {
            using var scope = _gate.EnterScope();
            _asked.Remove(sender.Id);
        }
    }

    private async Task<Verdict> ProbeAsync(MemberRecord sender, HistoryId theirs)
    {
        var probe = new ClusterProbe(inquiry, Timeout, CancellationToken.None);
        var list = (await probe.AskUntilAsync(sender.PeerUrls, static _ => true)).Of(membership.ClusterId);
        if (list.FirstUrl is null)
        {
            return Verdict.Silent;
        }

        if (!list.Clusters.Any(HasNeverSeenThisMember))
        {
            return Verdict.SameHistory;
        }

        // A majority does not need this member to commit what it has. So waiting for it cannot keep one history down.
        var voters = list.Members.Where(static row => !row.IsLearner).ToList();
        var lists = await probe.AskAsync(voters.Where(row => row.Id != membership.Id).SelectMany(static row => row.PeerUrls));
        var unaware = lists.Of(membership.ClusterId).Where(HasNeverSeenThisMember);
        if (voters.Count(row => unaware.HasAny(row.PeerUrls)) >= Majority.Of(voters.Count))
        {
            return Verdict.Suspected;
        }

        // A single peer may need this member to catch up, unless it has committed beyond the publication.
        var status = await PeerStatusReader.FetchAsync(sender, inquiry, Timeout, CancellationToken.None);
        return !HasBothParts(theirs) || status?.Netcd?.CommitIndex < publishedIndex ? Verdict.SameHistory : Verdict.Suspected;
    }

    private bool HasNeverSeenThisMember(RemoteCluster cluster) =>
        cluster.Members.Any(row => row.Id == membership.Id && row.ClientUrls.IsEmpty);

    private Verdict Record(MemberId sender, HistoryId theirs, Verdict probed)
    {
        using var scope = _gate.EnterScope();
        var verdict = (_verdicts.GetValueOrDefault(sender), probed) switch
        {
            (Verdict.Suspected or Verdict.OtherHistory, Verdict.Suspected) => Verdict.OtherHistory,
            (Verdict.OtherHistory, Verdict.Silent) => Verdict.OtherHistory,
            (Verdict.Silent, Verdict.Silent) => Verdict.SameHistory, // It keeps sending, but has moved to another URL. That proves nothing.
            _ => probed,
        };
        _verdicts[sender] = verdict;
        if (verdict == Verdict.SameHistory)
        {
            _cleared = HasBothParts(theirs) ? theirs : _cleared;
            _hasClearedLeader = true;
            gate.ReportAdmission(sender);
        }

        return verdict;
    }
}
