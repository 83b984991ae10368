using Netcd.Mvcc.History;

namespace Netcd.Mvcc.Watching;

/// <summary>What a feed has gathered.</summary>
/// <param name="Revisions">In their order, each with all of its changes, also of keys that are not followed.</param>
/// <param name="FirstMissed">The revision from which on changes have to be read in the history; null if none is missing.</param>
/// <param name="Next">The revision with which the feed goes on.</param>
public readonly record struct FeedBatch(IReadOnlyList<IReadOnlyList<KeyChange>> Revisions, long? FirstMissed, long Next);
