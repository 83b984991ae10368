namespace Netcd.Raft;

/// <summary>The leader's log and this one contradict each other, so a disk has lost entries. The member must stop.</summary>
/// <param name="proof">What the leader has sent, as a sentence without its period.</param>
/// <param name="isLostHere">Whether this member has lost them. Otherwise the leader and its voters have.</param>
public sealed class LogConflictException(string proof, bool isLostHere) : InvalidOperationException(proof)
{
    public bool IsLostHere { get; } = isLostHere;
}
