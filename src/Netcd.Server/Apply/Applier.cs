using System.Text.Json;
using Microsoft.Extensions.Logging;
using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;
using Netcd.Server.Tracing;
using Netcd.Wire;

namespace Netcd.Server.Apply;

/// <summary>
/// Carries out committed entries, the same way on every member: decodes each, and hands its command on. Driver thread only.
/// </summary>
/// <param name="keys">Carries out requests of the v2 API.</param>
/// <param name="revisions">Carries out those of the v3 API; null where the data directory keeps no v3 data.</param>
/// <param name="membership">The members of the cluster, which some entries change.</param>
/// <param name="roster">The members that this one talks to.</param>
/// <param name="pending">The requests that wait for an answer.</param>
/// <param name="steps">Tells the trace of a write that it is applied.</param>
/// <param name="allowV3">Whether writes of the v3 API that are not carried out are passed over.</param>
/// <param name="news">Tells an operator what changed.</param>
/// <param name="logger">For what an operator should know.</param>
internal sealed class Applier(
    KeysApplier keys,
    RevisionsApplier? revisions,
    ClusterMembership membership,
    PeerRoster roster,
    PendingProposals pending,
    WriteSteps steps,
    bool allowV3,
    MembershipNews news,
    ILogger logger)
{
    private bool _saidV3;

    /// <summary>Frees a little of the memory that compactions gave up.</summary>
    /// <returns>Whether to go on at once.</returns>
    public bool FreeCompacted() => revisions is not null && revisions.FreeCompacted();

    /// <summary>
    /// Carries out a command and answers its waiter, if that waits here. Null if the entry holds none, or one of the v3 API.
    /// </summary>
    /// <param name="entry">A committed entry of type <see cref="EntryType.Normal"/>.</param>
    /// <param name="nowNs">The clock, for the remaining time shown in results; no stored state depends on it.</param>
    public KeyCommand? ApplyCommand(Entry entry, long nowNs)
    {
        news.Reach(entry.Index);
        var (envelope, v2) = Understood(entry, static e => Decode(e));
        if (v2 is not null)
        {
            pending.Complete(v2.RequestId, ApplyV2(v2, entry.Id, nowNs));
            return v2;
        }

        if (revisions is not null && LogCommandCodec.Decode(envelope) is { } v3)
        {
            ApplyV3(revisions, v3, entry.Index);
        }
        else if (V3Request.FindWrite(envelope) is { } written)
        {
            PassOverWrite(entry.Id, written);
        }

        return null;

        static (EntryEnvelope, KeyCommand?) Decode(Entry entry)
        {
            var envelope = EntryEnvelope.Decode(entry.Data);
            return (envelope, KeyCommandCodec.Decode(envelope));
        }
    }

    /// <summary>The configuration change of an entry, or null if it changes nothing any more.</summary>
    public ConfChange? ApplyConfChange(Entry entry, long nowNs)
    {
        news.Reach(entry.Index);
        var change = Understood(entry, static e => ConfChangeCodec.Decode(e.Data.Span));
        var result = Understood(entry, _ => membership.Apply(change, nowNs));
        pending.Complete(change.RequestId, new ProposalResult.Configured(result));
        if (result is MembershipResult.Done done)
        {
            roster.Apply(change.Type, done.Member);
            news.Tell(change, done.Member);
            return change;
        }

        news.TellRefused(change, entry.Index);
        return null;
    }

    private ProposalResult ApplyV2(KeyCommand command, EntryId entry, long nowNs)
    {
        using var step = steps.Apply(entry.Index, command.RequestId);
        try
        {
            return keys.Apply(command, nowNs);
        }
        catch (JsonException malformed)
        {
            throw new EntryNotUnderstoodException(entry, $"the attributes of a member are malformed: {malformed.Message}");
        }
    }

    private void ApplyV3(RevisionsApplier applier, LogCommand command, ulong index)
    {
        if (applier.HasApplied(index)) // After a restart the backend may be ahead of the snapshot.
        {
            return;
        }

        if (command is LogCommand.Malformed malformed)
        {
            Log.MalformedRequestSkipped(logger, index, malformed.Field, malformed.Reason);
        }

        using var step = steps.Apply(index, command.RequestId);
        pending.Complete(command.RequestId, applier.Apply(command, hasWaiter: pending.IsWaiting(command.RequestId)));
    }

    private void PassOverWrite(EntryId entry, string written)
    {
        if (!allowV3)
        {
            throw new EntryNotUnderstoodException(entry, V3Request.Refusal(written));
        }

        if (!_saidV3)
        {
            _saidV3 = true;
            Log.V3RequestsPassedOver(logger, entry.Index);
        }
    }

    /// <summary>Names the entry in what goes wrong with its data.</summary>
    private static T Understood<T>(Entry entry, Func<Entry, T> read)
    {
        try
        {
            return read(entry);
        }
        catch (Exception malformed) when (malformed is WireFormatException or JsonException)
        {
            throw new EntryNotUnderstoodException(entry.Id, malformed.Message);
        }
    }
}
