namespace Netcd.Server.Logging;

/// <summary>A reason for which netcd refuses, delays or closes, and etcd does not. docs/guards.md has a row for each.</summary>
public enum Guard
{
    ConnectionMemory,
    StreamMemory,
    ConnectionSlots,
    BusyPool,
    StalledClient,
    RequestMemory,
    QueueFull,
    Fairness,
    ClientLimit,
    FixedLimit,
    SlowReader,
    DiskBacklog,
    BackgroundPacer,
    LeaseQuorum,
    MembershipCheck,
    MixedCluster,
    AuthBypass,
    EmptyVoter,
    LeftoverForce,
    OtherHistory,
    FullDisk,
    OtherKeys,
}
