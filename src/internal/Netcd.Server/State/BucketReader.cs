using Netcd.Wire.Buckets;

namespace Netcd.Server.State;

/// <summary>Reads the buckets of a backend, either the member's own or one received from the leader.</summary>
/// <param name="buckets">The bucket names, in reading order.</param>
/// <param name="onRecord">Receives the bucket name, a key and its value. The spans are valid only during the call.</param>
/// <param name="onHeader">May receive keys without their long values instead; null if the values stay in memory.</param>
/// <returns>The index of the last entry included in the backend.</returns>
internal delegate ulong BucketReader(IEnumerable<string> buckets, BucketVisitor onRecord, HeaderVisitor? onHeader);
