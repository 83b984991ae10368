using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Scheduling;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Cluster;

/// <summary>Keeps a freshly restored member from the history of an earlier restore of the same file. Thread-safe.</summary>
/// <remarks>
/// Both have one base revision, so the IDs do not show whether this member is late for the first restore, or the first of a second one.
/// But only in the second case has the sender seen it run. So the member asks, and drops the sender's messages meanwhile. Raft retries.
/// </remarks>
internal sealed class RepeatedRestoreGate(
    bool isUnstartedRestore, HistoryGate gate, ClusterMembership membership, IClusterInquiry inquiry, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly HashSet<MemberId> _asked = [];
    private volatile bool _isOpen = !isUnstartedRestore;
    private bool _mayHavePublished;
    private HistoryId _earlier;
    private HistoryId _cleared;

    public bool Admits(Message message)
    {
        if (_isOpen)
        {
            return true;
        }

        using var scope = _gate.EnterScope();
        var theirs = message.History.GetValueOrDefault();
        if (theirs.Value != 0 && theirs == _earlier)
        {
            gate.ReportRefusal(message);
            return false;
        }

        if (theirs.Value == 0 || theirs == _cleared || _mayHavePublished
            || !membership.Current.Members.TryGetValue(message.From, out var sender))
        {
            _mayHavePublished |= message.Type is MessageType.Append or MessageType.Heartbeat or MessageType.AppendResponse;
            _isOpen = !gate.Own.IsFreshRestore;
            return true;
        }

        if (_asked.Add(sender.Id))
        {
            new BackgroundJob("check of a restored member", JobFailure.IsLogged, time, logger).Start(() => AskAsync(sender, theirs));
        }

        return false;
    }

    private async Task AskAsync(MemberRecord sender, HistoryId theirs)
    {
        var lists = await new ClusterProbe(inquiry, Timeout, CancellationToken.None).AskAsync(sender.PeerUrls);
        using var scope = _gate.EnterScope();
        _asked.Remove(sender.Id);
        if (lists.Knowing(membership.Id).FirstUrl is not null && !_mayHavePublished)
        {
            _earlier = theirs;
        }
        else if (lists.FirstUrl is not null)
        {
            _cleared = theirs;
        }
    }
}
