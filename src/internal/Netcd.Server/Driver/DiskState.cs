using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Server.Proposals;

namespace Netcd.Server.Driver;

/// <summary>What keeps a member's disks from taking writes, from the least to the worst.</summary>
public enum DiskProblem
{
    None,

    /// <summary>The member takes no more entries until the WAL has caught up.</summary>
    BackedUp,

    /// <summary>A write or a sync has not returned for a request timeout.</summary>
    Stalled,

    /// <summary><c>db</c> cannot be written.</summary>
    Failed,

    /// <summary>The disk of the WAL or of <c>db</c> is full.</summary>
    Full,
}

/// <summary>The state of a member's disks at one time.</summary>
/// <param name="Problem">The worst problem.</param>
/// <param name="IsStalled">Whether a disk is stalled, also beside a worse problem.</param>
/// <param name="BackendRefusal">The response to requests that would add v3 data while <c>db</c> cannot be written; otherwise null.</param>
public readonly record struct DiskState(DiskProblem Problem, bool IsStalled, ProposalResult.Failed? BackendRefusal)
{
    public bool RejectsWrites => Problem is DiskProblem.Failed or DiskProblem.Full;

    internal static DiskState Of(DiskWatchdog watchdog, IOException? backendFailure)
    {
        var isBackendFull = backendFailure is DiskFailedException { Error: DiskError.Full };
        var isStalled = watchdog.IsStalled;
        var problem = watchdog.IsFull || isBackendFull ? DiskProblem.Full
            : backendFailure is not null ? DiskProblem.Failed
            : isStalled ? DiskProblem.Stalled
            : watchdog.IsAtByteLimit ? DiskProblem.BackedUp
            : DiskProblem.None;
        var refusal = isBackendFull ? ProposalResult.NoSpace : ProposalResult.BackendFailed;
        return new DiskState(problem, isStalled, backendFailure is null ? null : refusal);
    }
}
