using Netcd.Mvcc.History;

namespace Netcd.Mvcc.Watching;

/// <summary>A new revision, which all feeds share.</summary>
/// <param name="Changes">All its changes.</param>
/// <param name="Bytes">The memory that they take.</param>
/// <param name="NeedsPin">Whether a value is not part of them, and must stay in the file.</param>
internal readonly record struct QueuedRevision(IReadOnlyList<MvccChange> Changes, long Bytes, bool NeedsPin);
