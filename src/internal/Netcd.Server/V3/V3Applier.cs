using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Server.Admission;
using Netcd.Server.Compatibility.Applying;
using Netcd.Server.Counters;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.Quotas;
using Netcd.Server.State;
using Netcd.Server.V3.Corruption;
using Netcd.Server.V3.Leases;

namespace Netcd.Server.V3;

/// <summary>Applies v3 commands to the MVCC store. Driver thread only.</summary>
internal sealed class V3Applier(
    AppliedState state,
    LeaseClocks leases,
    KeyHashes hashes,
    MvccCounters counts,
    StorageQuota quota,
    ApplyRuleChoice ruleChoice,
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
        var rules = ruleChoice.Find(command, entry, _commands);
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
            EtcdLogins.Add(new EtcdLogin(name, letters, user.PasswordHash, time.GetTimestamp()));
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
            counts.Times.RecordCompaction(time.GetElapsedTime(since), time.GetUtcNow());
            MemberLog.CompactionFinished(logger, state.V3Store.CompactedRevision);
        }

        return hasMore;
    }

    /// <summary>As in etcd, 1.5 election timeouts, so that a lease survives a leader change.</summary>
    public static long LeaseTtlSecondsMin(TimeSpan electionTimeout) => (long)Math.Ceiling(1.5 * electionTimeout.TotalSeconds);
}
