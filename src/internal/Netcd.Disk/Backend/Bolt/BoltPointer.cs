namespace Netcd.Disk.Backend.Bolt;

/// <summary>What a parent records about a node that was written.</summary>
/// <param name="Page">The node's first page.</param>
/// <param name="Sum">Its <see cref="NodeChecksum.SumWith">sum</see>; 0 in a file without checksums.</param>
internal readonly record struct BoltPointer(ulong Page, uint Sum);

/// <summary>Where a node is to be read.</summary>
/// <param name="Offset">Its place in the file.</param>
/// <param name="Sum">The sum that its parent vouches for; null if there is none.</param>
/// <param name="IsInline">Whether it is a small bucket inside its parent.</param>
internal readonly record struct NodePlace(long Offset, uint? Sum, bool IsInline);
