namespace Netcd.Raft;

/// <summary>The member's state is inconsistent. It must stop before it does harm.</summary>
public sealed class InvariantViolatedException(string condition)
    : InvalidOperationException($"Invariant violated: {condition}")
{
    /// <summary>If this member's disk has lost entries that it had acknowledged, what shows that; otherwise null.</summary>
    public string? LostEntries { get; init; }

    /// <summary>If the leader lacks entries that are committed here, what shows that; otherwise null.</summary>
    public string? LostByLeader { get; init; }
}
