using System.Text.Json;
using Microsoft.Extensions.Logging;
using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Applying;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Entries;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.V2;
using Netcd.Server.V3;

namespace Netcd.Server.Driver;

/// <summary>Decodes committed entries and dispatches their commands, deterministically on every member. Driver thread only.</summary>
/// <param name="v2Applier">Applies v2 requests.</param>
/// <param name="v3Applier">Applies v3 requests; null if the data directory keeps no v3 data.</param>
/// <param name="membership">The cluster membership, which some entries change.</param>
/// <param name="versions">Checks and logs a new cluster version.</param>
/// <param name="etcdReleaseAt">Returns the etcd release whose rules hold for the membership change at an index, or null.</param>
/// <param name="roster">The peers that this member communicates with.</param>
/// <param name="pending">The proposals that wait for a result.</param>
/// <param name="tracer">Traces the apply step of a write.</param>
/// <param name="allowV3">Whether to skip v3 writes that cannot be applied, instead of failing.</param>
/// <param name="membershipLog">Logs membership changes.</param>
/// <param name="logger">Logs skipped requests.</param>
internal sealed class Applier(
    V2Applier v2Applier,
    V3Applier? v3Applier,
    ClusterMembership membership,
    VersionGate versions,
    Func<ulong, Version?> etcdReleaseAt,
    PeerRoster roster,
    PendingProposals pending,
    WriteTracer tracer,
    bool allowV3,
    MembershipLogger membershipLog,
    ILogger logger)
{
    private bool _hasLoggedV3Skip;

    /// <summary>Frees some compacted memory.</summary>
    /// <returns>Whether to call again at once.</returns>
    public bool FreeCompacted() => v3Applier is not null && v3Applier.FreeCompacted();

    /// <summary>
    /// Applies an entry and completes its local waiter, if any. Returns the v2 command, or null if the entry has none.
    /// </summary>
    /// <param name="entry">A committed entry of type <see cref="EntryType.Normal"/>.</param>
    /// <param name="nowNs">The current time, used only for the remaining TTLs in results. No stored state depends on it.</param>
    public V2Command? ApplyCommand(Entry entry, long nowNs)
    {
        membershipLog.BeginEntry(entry.Index);
        var (envelope, v2, cluster) = DecodedEntry.Of(entry);
        if (cluster is not null)
        {
            ApplyCluster(cluster, entry.Id, nowNs);
            pending.Complete(envelope.Header.RequestId, ProposalResult.Done);
            return v2;
        }

        if (v2 is not null)
        {
            pending.Complete(v2.RequestId, ApplyV2(v2, entry.Index, nowNs));
            return v2;
        }

        var verdict = V3EntryVerdict.Of(envelope, keepsV3Data: v3Applier is not null, v3Applier is { HasInactiveUsers: true }, allowV3);
        switch (verdict.Action)
        {
            case V3EntryAction.Apply when v3Applier is not null && V3CommandCodec.Decode(envelope) is { } v3:
                ApplyV3(v3Applier, v3 is V3Command.Login login ? login with { Index = entry.Index } : v3, entry.Id);
                break;
            case V3EntryAction.Skip when !_hasLoggedV3Skip:
                _hasLoggedV3Skip = true;
                MemberLog.V3RequestsPassedOver(logger, entry.Index);
                break;
            case V3EntryAction.Stop:
                throw new EntryNotApplicableException(entry.Id, verdict.Error);
        }

        pending.ForbidRepeat(envelope.Header.RequestId); // An entry that was skipped here has no result, but it is in the log.
        return null;
    }

    /// <summary>Applies a configuration change entry. Returns the change, or null if it was rejected.</summary>
    public ConfChange? ApplyConfChange(Entry entry, long nowNs)
    {
        membershipLog.BeginEntry(entry.Index);
        var change = DecodedEntry.Guard(entry, static e => ConfChangeCodec.Decode(e.Data.Span));
        var result = DecodedEntry.Guard(entry, _ => membership.Apply(change, entry.Index, etcdReleaseAt(entry.Index), nowNs));
        pending.Complete(change.RequestId, new ProposalResult.ConfChangeApplied(result));
        if (result is MembershipResult.Done done)
        {
            if (!membership.IsBeforeOwnAddition) // Old peer URLs may be those of the cluster that this one was copied from.
            {
                roster.Apply(change.Type, done.Member);
            }

            membershipLog.LogChange(change, done.Member);
            return change;
        }

        membershipLog.LogRejectedChange(change, entry.Index, ((MembershipResult.Failed)result).Failure);
        return null;
    }

    private ProposalResult ApplyV2(V2Command command, ulong index, long nowNs)
    {
        using var step = tracer.StartApply(index, command.RequestId);
        return v2Applier.Apply(command, index, nowNs);
    }

    private void ApplyCluster(ClusterCommand command, EntryId entry, long nowNs)
    {
        if (command is ClusterCommand.SetVersion set)
        {
            versions.Check(set.Version);
        }
        else if (command is ClusterCommand.SetDowngrade downgrade)
        {
            membershipLog.LogDowngrade(downgrade.Job);
        }

        try
        {
            membership.Apply(command, nowNs);
        }
        catch (JsonException malformed)
        {
            throw new EntryNotApplicableException(entry, $"the attributes of a member are malformed: {malformed.Message}");
        }
    }

    private void ApplyV3(V3Applier applier, V3Command command, EntryId entry)
    {
        var index = entry.Index;
        if (applier.HasApplied(index)) // After a restart, the backend may be ahead of the snapshot.
        {
            return;
        }

        if (command is V3Command.Malformed malformed)
        {
            MemberLog.MalformedRequestSkipped(logger, index, malformed.Field, malformed.Reason);
        }

        ProposalResult result;
        using (tracer.StartApply(index, command.RequestId))
        {
            result = applier.Apply(command, entry, hasWaiter: pending.IsWaiting(command.RequestId));
        }

        pending.Complete(command.RequestId, result);
    }
}
