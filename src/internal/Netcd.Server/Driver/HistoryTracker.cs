using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Driver;

/// <summary>Gives this member's history its ID, or learns the ID from a peer. Driver thread only.</summary>
/// <remarks>
/// The invariant is that one history never gets two values, which would split a healthy cluster. So a leader chooses a value only if it is
/// the first that has committed anything, or if every other member has reported in its term that it has none. If A chooses one and
/// crashes, the next leader B waits for A's report, and then takes A's value. Losing a value is harmless, so no message waits for the disk.
/// A program that knows no IDs has none: its start voids the ID that its directory had.
/// </remarks>
internal sealed class HistoryTracker(
    RaftNode node, HistoryGate gate, MemberMarkers markers, MemberOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>The term in which a bootstrap or a restore leaves the log.</summary>
    private const ulong TermWithoutLeader = 1;

    /// <summary>The index of the first leader's first entry; 0 if the member has started with a later log, or with none.</summary>
    private readonly ulong _firstIndex = node.Last.Term == TermWithoutLeader ? node.Last.Index + 1 : 0;

    private readonly Dictionary<MemberId, ulong> _termsWithoutValue = [];
    private readonly Lock _saving = new();
    private HistoryId? _beforeRestore;

    private HistoryId Own => node.History.GetValueOrDefault();

    /// <summary>Returns whether Raft gets a message, since the ID may have changed. If so, <see cref="AfterStep"/> must follow.</summary>
    public bool BeforeStep(Message message)
    {
        ChooseIfSafe();
        if (gate.IsLogBlank && node.Last.Term > TermWithoutLeader)
        {
            gate.IsLogBlank = false;
        }

        if (gate.MayJoin(message))
        {
            // Only the responses to this message have the sender's ID. A campaign with it would begin a second history of that ID.
            node.History = message.History;
            node.NeedsSnapshot = true;
            return true;
        }

        if (Own.ConflictsWith(message.History.GetValueOrDefault()) || IsFromBeforeRestore(message))
        {
            gate.ReportRefusal(message);
            return false;
        }

        if (message.Type is MessageType.Heartbeat or MessageType.HeartbeatResponse)
        {
            gate.ReportAdmission(message.From);
        }

        if (gate.IsLogBlank && message.History is { BaseRevision: 0 })
        {
            CheckUnknownBase(message);
        }

        return true;
    }

    public void AfterStep(Message message)
    {
        if (node.NeedsSnapshot)
        {
            node.NeedsSnapshot = false;
            node.History = gate.Own;
            Set(node.Last.Term > TermWithoutLeader ? message.History.GetValueOrDefault() : Own);
        }

        if (Own.Value != 0 || message.Term != node.Term || node.Last.Term != node.Term)
        {
            return;
        }

        var theirs = message.History.GetValueOrDefault();
        if (message.Type is MessageType.Append or MessageType.Heartbeat)
        {
            Set(theirs); // Even without a value: this leader may choose one, and not know the base revision.
        }
        else if (message is { Type: MessageType.AppendResponse, Reject: false } && node.Role == RaftRole.Leader
            && node.Configuration.Contains(message.From) && IsOfThisTerm(message.Previous.Index))
        {
            // A restored member that has only got a snapshot so far would refuse a value without a base revision.
            if (!theirs.IsFreshRestore || Own.BaseRevision != 0)
            {
                _termsWithoutValue[message.From] = node.Term;
            }

            Set(theirs.Value != 0 ? theirs : Own);
            ChooseIfSafe();
        }
    }

    /// <summary>
    /// A leader that does not know its base revision may have begun with a restore, whose log has no entry 1. So an empty member rejects
    /// its appends, until it gets that entry or a snapshot.
    /// </summary>
    private void CheckUnknownBase(Message message)
    {
        switch (message.Type)
        {
            case MessageType.Append when message.Previous.Index == 0:
            case MessageType.Heartbeat when message.Commit == node.Last.Index: // It has acknowledged such an append before a restart.
                gate.IsLogBlank = false;
                break;
            case MessageType.Append when message.Commit > node.Last.Index: // An older snapshot would be ignored.
            case MessageType.Snapshot:
                node.NeedsSnapshot = true;
                break;
        }
    }

    /// <summary>A heartbeat commits only what its recipient has acknowledged, and a restored log has acknowledged nothing.</summary>
    private bool IsFromBeforeRestore(Message message)
    {
        if (Own.IsFreshRestore && node.Last.Term == TermWithoutLeader
            && message.Type == MessageType.Heartbeat && message.Commit > node.Last.Index)
        {
            _beforeRestore = message.History;
            return true;
        }

        return _beforeRestore is { Value: not 0 } && message.History == _beforeRestore;
    }

    private void ChooseIfSafe()
    {
        if (Own.Value != 0 || node.Role != RaftRole.Leader)
        {
            return;
        }

        var isFirstLeader = _firstIndex > 0 && _firstIndex <= node.CommitIndex && IsOfThisTerm(_firstIndex);
        if (isFirstLeader || (node.LastApplied.Term == node.Term && HaveAllReported()))
        {
            Set(Own with { Value = (options.Seed ^ (ulong)time.GetUtcNow().UtcTicks) | 1 }); // The seed is new at each start.
        }
    }

    private bool HaveAllReported() => _termsWithoutValue.Count + 1 >= node.Configuration.Voters.Count
        && node.Configuration.Voters.Concat(node.Configuration.Learners)
            .All(member => member == node.Id || _termsWithoutValue.GetValueOrDefault(member) == node.Term);

    private bool IsOfThisTerm(ulong index) => index >= node.Compacted.Index && index <= node.Last.Index && node.TermAt(index) == node.Term;

    private void Set(HistoryId history)
    {
        if (history == Own)
        {
            return;
        }

        var isWorthSaving = history.Value != 0 || Own.IsFreshRestore;
        node.History = gate.Own = history;
        if (isWorthSaving)
        {
            new BackgroundJob("saving the history's ID", JobFailure.IsLogged, time, logger).Start(() => options.Threads.Run(Save));
        }
    }

    private void Save()
    {
        try
        {
            using var scope = _saving.EnterScope();
            markers.SetHistory(gate.Own);
        }
        catch (IOException failure)
        {
            MemberLog.HistoryNotSaved(logger, failure.Message);
        }
    }
}
