using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Server.Admission;
using Netcd.Server.Cluster;
using Netcd.Server.Counters;
using Netcd.Server.Entries;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.State;
using Netcd.Server.V3.Auth;
using Netcd.Server.V3.Corruption;
using Netcd.Server.V3.Leases;
using Netcd.Server.V3.Quota;

namespace Netcd.Server.V3;

/// <summary>Applies v3 commands to the MVCC store. Driver thread only.</summary>
internal sealed class V3Applier(
    AppliedState state,
    LeaseClocks leases,
    KeyHashes hashes,
    MvccCounters counts,
    StorageQuota quota,
    EtcdReleaseHistory etcdReleases,
    ClusterMembership membership,
    TimeProvider time,
    TimeSpan electionTimeout,
    ILogger logger)
{
    private readonly MvccCommandApplier _commands = new(
        state.V3Store,
        LeaseTtlSecondsMin(electionTimeout),
        change => PasswordHash.CreateDeterministic(change.Password.Span, $"{state.V3Store.Auth.Revision} {change.User}"));

    private long? _compactingSince; // When the compaction was applied. Null once its memory is freed.

    public EtcdLogins EtcdLogins { get; } = new();

    /// <summary>Whether the store already reflects an entry. It may have been loaded from a file that is ahead of the log.</summary>
    public bool HasApplied(ulong index) => index <= state.ConsistentIndex;

    /// <inheritdoc cref="AppliedState.HasInactiveUsers"/>
    public bool HasInactiveUsers => state.HasInactiveUsers;

    public ProposalResult Apply(V3Command command, EntryId entry, bool hasWaiter)
    {
        while (state.V3Store.IsCompacting && quota.IsMemoryShort && FreeCompacted())
        {
            // A replay or a catch-up applies many entries in one iteration, and would outrun the sweep.
        }

        var leasedKeys = command is V3Command.Revocation revoked ? state.V3Store.Leases.CountKeysOf(revoked.Lease) : 0;
        var compactedBefore = state.V3Store.CompactedRevision;
        var startedAt = time.GetTimestamp();
        var rules = (command.Rules == ApplyRules.None ? FindRules(command, entry) : command.Rules)
            | (etcdReleases.HonorsEmptyKeysAt(entry.Index) ? ApplyRules.HonorsEmptyKeys : ApplyRules.None);
        var result = _commands.Apply(command, hasWaiter, rules);
        counts.RequestTimes.RecordApply(command, result, time.GetElapsedTime(startedAt));
        if (_commands.WaivedError is { } waived)
        {
            MemberLog.ErrorWaived(logger, entry.Index, command.Caller.User ?? "", waived);
        }

        if (command is V3Command.Keys keys)
        {
            counts.Count(keys.Request, result);
            return new ProposalResult.V3Applied(result);
        }

        counts.Count(result);
        if (result is V3Result.Granted granted)
        {
            leases.Add(granted.Lease);
        }
        else if (command is V3Command.Revocation revocation && result is V3Result.Done)
        {
            leases.Remove(revocation.Lease);
            counts.CountRevocation(leasedKeys);
        }
        else if (command is V3Command.Login { AtEtcd: var (name, letters) }
            && state.V3Store.Auth is { IsEnabled: true } auth && auth.Users.TryGetValue(name, out var user))
        {
            EtcdLogins.Add(new EtcdLogin(name, letters, user.PasswordHash, time.GetUtcNow()));
        }
        else if (result is V3Result.Compacted)
        {
            _compactingSince = time.GetTimestamp();
            counts.Times.RecordCompactionStart(time.GetElapsedTime(startedAt));
            if (!quota.IsMemoryShort)
            {
                hashes.RecordCompaction(compactedBefore);
            }
        }
        else if (command is V3Command.Checkpoint checkpoint)
        {
            leases.OnCheckpointsApplied(checkpoint.Leases);
        }

        return new ProposalResult.V3Applied(result);
    }

    /// <summary>Returns the rules that this member would add to an entry that names none.</summary>
    public ApplyRules DefaultRulesAt(ulong index) => (etcdReleases.ReleaseAt(index) is { } release ? RulesOf(release) : ApplyRules.None)
        | (etcdReleases.HonorsEmptyKeysAt(index) ? ApplyRules.HonorsEmptyKeys : ApplyRules.None);

    /// <inheritdoc cref="MvccStore.ContinueCompaction"/>
    public bool FreeCompacted()
    {
        if (_compactingSince is not { } since)
        {
            return state.V3Store.ContinueCompaction(); // A store loaded from disk may have compacted records too.
        }

        var startedAt = time.GetTimestamp();
        var hasMore = state.V3Store.ContinueCompaction();
        counts.Times.RecordCompactionStep(time.GetElapsedTime(startedAt));
        if (!state.V3Store.IsCompacting)
        {
            _compactingSince = null;
            counts.Times.RecordCompaction(time.GetElapsedTime(since));
            MemberLog.CompactionFinished(logger, state.V3Store.CompactedRevision);
        }

        return hasMore;
    }

    /// <summary>Returns the rules for an entry that names none.</summary>
    /// <exception cref="EntryNotApplicableException">A guess could make this member drift from the others.</exception>
    private ApplyRules FindRules(V3Command command, EntryId entry)
    {
        if (etcdReleases.ReleaseAt(entry.Index) is not { } release)
        {
            return ApplyRules.None;
        }

        if (!EtcdApplyRules.IsKnown(release) && _commands.DependsOnRelease(command, release))
        {
            throw new EntryNotApplicableException(
                entry,
                "some releases of etcd apply this request and others reject it, and no etcd runs to say which one this cluster had. "
                    + "Start that etcd on this directory, let it catch up, write one key, and swap again. If the cluster has other "
                    + "members, you can instead start this one with --rejoin after the leader's next snapshot");
        }

        return RulesOf(release);
    }

    /// <remarks>A single member always had the waiting client, so it has checked the ranges. At 3.7 every member does.</remarks>
    private ApplyRules RulesOf(Version release) => membership.IsAlone || membership.Current.Features.ChecksTxnRanges
        ? EtcdApplyRules.Of(release) & ~ApplyRules.SkipsRangeErrors
        : EtcdApplyRules.Of(release);

    /// <summary>As in etcd, 1.5 election timeouts, so that a lease survives a leader change.</summary>
    public static long LeaseTtlSecondsMin(TimeSpan electionTimeout) => (long)Math.Ceiling(1.5 * electionTimeout.TotalSeconds);
}
