using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Server.Leases;
using Netcd.Server.Proposals;
using Netcd.Server.State;
using Netcd.Server.Stats;
using Netcd.Server.Storage;

namespace Netcd.Server.Apply;

/// <summary>Carries out the requests of the v3 API on its keys. Driver thread only.</summary>
internal sealed class RevisionsApplier(
    AppliedState state, LeaseClocks leases, KeyCounts counts, StorageQuota quota, TimeProvider time, TimeSpan electionTimeout)
{
    private readonly CommandApplier _commands = new(state.Revisions, LeaseTtlSecondsMin(electionTimeout));

    private long? _compactingSince; // When the log asked for it; null when that is done.

    /// <summary>Whether the keys have what an entry says: they may have been read from a file that was ahead of the log.</summary>
    public bool HasApplied(ulong index) => index <= state.RevisionsIndex;

    public ProposalResult Apply(LogCommand command, bool hasWaiter)
    {
        while (state.Revisions.IsCompacting && quota.IsMemoryShort && FreeCompacted())
        {
            // A replay or a catch-up applies many entries in one iteration, and would outrun the sweep.
        }

        var leased = command is LogCommand.Revocation ended ? state.Revisions.Leases.KeysOf(ended.Lease).Count : 0;
        var beganAt = time.GetTimestamp();
        var result = _commands.Apply(command, hasWaiter);
        if (command is LogCommand.Keys keys)
        {
            counts.Count(keys.Request, result);
            return new ProposalResult.Revised(result);
        }

        counts.Count(result);
        if (result is KeyResult.Granted granted)
        {
            leases.Add(granted.Lease);
        }
        else if (command is LogCommand.Revocation revocation && result is KeyResult.Done)
        {
            leases.Remove(revocation.Lease);
            counts.CountRevocation(leased);
        }
        else if (result is KeyResult.Compacted)
        {
            _compactingSince = time.GetTimestamp();
            counts.Times.BeganCompaction(time.GetElapsedTime(beganAt));
        }

        return new ProposalResult.Revised(result);
    }

    /// <inheritdoc cref="RevisionStore.ContinueCompaction"/>
    public bool FreeCompacted()
    {
        if (_compactingSince is not { } since)
        {
            return state.Revisions.ContinueCompaction(); // Keys that were loaded may have some, too.
        }

        var startedAt = time.GetTimestamp();
        var goesOn = state.Revisions.ContinueCompaction();
        counts.Times.CompactedPart(time.GetElapsedTime(startedAt));
        if (!state.Revisions.IsCompacting)
        {
            _compactingSince = null;
            counts.Times.Compacted(time.GetElapsedTime(since));
        }

        return goesOn;
    }

    /// <summary>As etcd: half an election longer than one takes, so that a lease outlives a change of leaders.</summary>
    private static long LeaseTtlSecondsMin(TimeSpan electionTimeout) => (long)Math.Ceiling(1.5 * electionTimeout.TotalSeconds);
}
