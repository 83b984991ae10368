using System.Buffers;
using Netcd.Raft.Log;

namespace Netcd.Disk.Salvage;

/// <summary>The snapshot that replaces the start of a salvaged log.</summary>
/// <param name="Metadata">Its term, index and members.</param>
/// <param name="MarkerHasMembers">Whether the cluster's version stores the members in the WAL too.</param>
/// <param name="WriteData">Writes the v2 store's JSON.</param>
public sealed record SalvageSnapshot(SnapshotMetadata Metadata, bool MarkerHasMembers, Action<IBufferWriter<byte>> WriteData);
