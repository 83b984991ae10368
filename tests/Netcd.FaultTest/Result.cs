namespace Netcd.FaultTest;

/// <summary>What a client has made of the fault of a member in a role.</summary>
internal sealed record Result(FailingRole Role, Fault Fault, Cell Cell)
{
    /// <summary>For how long it did not work although there was a healthy leader. Null if it was slow or failed until the end.</summary>
    public required TimeSpan? Outage { get; init; }

    /// <summary>Whether anything has succeeded since there was a healthy leader, however late.</summary>
    public required bool HasProgressed { get; init; }

    /// <summary>The events that its watch has skipped.</summary>
    public required int LostEvents { get; init; }

    /// <summary>Whether the client or the cluster has ended its lock.</summary>
    public required bool HasLostLock { get; init; }

    /// <summary>Does not depend on the times, which busy cores stretch.</summary>
    public bool HasFailed => !HasProgressed || LostEvents > 0 || HasLostLock;
}
