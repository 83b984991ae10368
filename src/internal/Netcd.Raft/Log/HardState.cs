namespace Netcd.Raft.Log;

/// <summary>The state that must survive a crash, besides the log (Raft §5.1, figure 2).</summary>
/// <param name="Term">The latest term that this member has seen.</param>
/// <param name="Vote">The member that it voted for in that term.</param>
/// <param name="Commit">The highest index known to be committed. May be stale after a crash.</param>
public readonly record struct HardState(ulong Term, MemberId Vote, ulong Commit)
{
    public bool IsEmpty => this == default;
}
