namespace Netcd.Server.State;

/// <summary>Reads buckets of a backend: the member's own, or one that a leader sent.</summary>
/// <param name="buckets">The names of the buckets, in the order in which they are read.</param>
/// <param name="take">Gets the name of a bucket, a key and its value, which are valid during the call.</param>
/// <returns>The index of the last entry that the backend includes.</returns>
internal delegate ulong BucketReader(IEnumerable<string> buckets, Action<string, ReadOnlySpan<byte>, ReadOnlySpan<byte>> take);
