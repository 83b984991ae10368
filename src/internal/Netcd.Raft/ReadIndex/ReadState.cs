namespace Netcd.Raft.ReadIndex;

/// <summary>The result of a read index request (thesis §6.4).</summary>
/// <param name="Index">The read may be served once this index is applied locally.</param>
/// <param name="Context">The context that the caller passed with the request.</param>
public sealed record ReadState(ulong Index, ReadOnlyMemory<byte> Context);
