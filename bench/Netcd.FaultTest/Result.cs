namespace Netcd.FaultTest;

/// <summary>What a client has made of a fault.</summary>
/// <param name="Role">The role of the member that failed.</param>
/// <param name="Fault">How it failed.</param>
/// <param name="Cell">The client.</param>
/// <param name="Outage">For how long it did not work although there was a healthy leader. Null if it never worked again.</param>
/// <param name="LostEvents">The events that its watch has skipped.</param>
/// <param name="HasLostLock">Whether the client or the cluster has ended its lock.</param>
internal sealed record Result(FailingRole Role, Fault Fault, Cell Cell, TimeSpan? Outage, int LostEvents, bool HasLostLock)
{
    public bool HasFailed => Outage is null || LostEvents > 0 || HasLostLock;
}
