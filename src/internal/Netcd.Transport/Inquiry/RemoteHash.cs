namespace Netcd.Transport.Inquiry;

/// <summary>A member's hash of its v3 keys. Immutable.</summary>
/// <param name="Hash">The hash up to the requested revision.</param>
/// <param name="Compacted">The compacted revision that the hash starts from, or -1.</param>
/// <param name="Revision">The member's current revision.</param>
public sealed record RemoteHash(uint Hash, long Compacted, long Revision);
