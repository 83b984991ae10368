namespace Netcd.Raft.Log;

/// <summary>Asks the driver for consecutive entries of one term that are no longer in memory.</summary>
/// <param name="To">The follower that lacks them.</param>
/// <param name="First">The first entry. Records of other terms were overwritten, and do not count.</param>
/// <param name="LastIndex">The last entry to read at most.</param>
/// <param name="BytesMax">The read ends before the entry that would exceed this, unless that is the first.</param>
public sealed record LogRead(MemberId To, EntryId First, ulong LastIndex, int BytesMax);
