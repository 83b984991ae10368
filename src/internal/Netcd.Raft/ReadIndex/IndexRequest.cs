namespace Netcd.Raft.ReadIndex;

/// <summary>A member's request for a read index, with the index that it gets once a round of heartbeats is acknowledged.</summary>
internal readonly record struct IndexRequest(MemberId From, ReadOnlyMemory<byte> Context, ulong Index, ulong Round);
