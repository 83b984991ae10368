using Netcd.Disk.Backend.InPlace;

namespace Netcd.Disk.Repair;

/// <summary>A pair of the bucket <c>key</c>. It is the same at every member that has it.</summary>
/// <param name="Id">The revision.</param>
/// <param name="IsTombstone">Whether it deletes its key.</param>
/// <param name="Value">The <c>mvccpb.KeyValue</c>.</param>
public sealed record RevisionCopy(RevisionId Id, bool IsTombstone, byte[] Value);
