using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;

namespace Netcd.Disk.Backend.Indexing;

/// <summary>Where an <see cref="IndexEntry"/> is in the saved index, and what it describes.</summary>
/// <param name="Offset">Its place.</param>
/// <param name="Bytes">Its length.</param>
/// <param name="Branch">The branch of <c>db</c>.</param>
/// <param name="First">The first revision below that branch.</param>
/// <param name="Last">The last one.</param>
internal sealed record IndexSlot(long Offset, int Bytes, BoltPointer Branch, RevisionId First, RevisionId Last);
