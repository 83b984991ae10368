using Netcd.Raft.Log;

namespace Netcd.Disk.Reading;

/// <summary>A verified snapshot file.</summary>
/// <param name="File">The path of the file.</param>
/// <param name="Metadata">The snapshot's term, index and members.</param>
/// <param name="OpenData">Reads the data in chunks. Each is valid until the next one is read.</param>
public sealed record StoredSnapshot(string File, SnapshotMetadata Metadata, Func<IEnumerable<ReadOnlyMemory<byte>>> OpenData);
