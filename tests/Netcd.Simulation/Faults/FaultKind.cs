namespace Netcd.Simulation.Faults;

/// <summary>What goes wrong in a simulation.</summary>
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
    AllDisksStall,
    FullDisk,
    ClockStep,
    LostAnswers,
    BrokenSnapshots,
    MemberAdded,
    MemberRemoved,
}
