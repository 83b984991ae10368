namespace Netcd.Simulation.Faults;

/// <summary>The kinds of fault that a simulation injects.</summary>
internal enum FaultKind
{
    Delay,
    Loss,
    Duplication,
    Reordering,
    OneWayCut,
    Partition,
    LeftBehind,
    PowerCut,
    PowerCutAmidWrite,
    Kill,
    BackUp,
    Restart,
    LeaderCrashes,
    Freeze,
    SlowDisk,
    DiskHangs,
    AllDisksStall,
    PowerCutAmidSync,
    SlowDisksAmidElections,
    UnsyncedOverwritten,
    DeposedUnawares,
    FullDisk,
    ClockStep,
    LostResponses,
    BrokenSnapshots,
    MemberAdded,
    MemberRemoved,
}
