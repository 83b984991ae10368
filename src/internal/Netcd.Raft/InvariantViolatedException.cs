namespace Netcd.Raft;

/// <summary>The member's state is inconsistent. It must stop before it does harm.</summary>
public sealed class InvariantViolatedException(string condition)
    : InvalidOperationException($"Invariant violated: {condition}")
{
    /// <summary>Whether the cause is that this member's disk has lost entries that it had acknowledged.</summary>
    public bool HasLostEntries { get; init; }
}
