using System.Collections.Immutable;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc;

/// <summary>The result of a v3 request.</summary>
public closed record V3Result
{
    /// <summary>The result of a range request.</summary>
    /// <param name="Revision">The newest revision visible to the request, even if it asked for an older one.</param>
    /// <param name="Keys">The keys in the requested order.</param>
    /// <param name="Count">The number of keys in the range, before filters and limit.</param>
    /// <param name="HasMore">Whether the limit truncated the result.</param>
    /// <param name="KeysOnly">Whether to omit values from the response.</param>
    public sealed record Found(long Revision, IReadOnlyList<KeyRecord> Keys, long Count, bool HasMore, bool KeysOnly) : V3Result
    {
        /// <summary>Stands for a range that was not read: no client waits for it, or the result is too large.</summary>
        public static readonly Found Skipped = new(Revision: 0, Keys: [], Count: 0, HasMore: false, KeysOnly: false);

        /// <summary>The length of a long list of a read, unless it shares that of an earlier read. Otherwise 0.</summary>
        public int OwnKeyCount { get; init; }
    }

    /// <summary>A key was set.</summary>
    /// <param name="Revision">The revision of the put.</param>
    /// <param name="Previous">The previous key and value, if requested.</param>
    public sealed record Put(long Revision, KeyRecord? Previous) : V3Result;

    /// <param name="Revision">The revision of the deletions, or the unchanged revision if there were none.</param>
    /// <param name="Count">The number of keys deleted.</param>
    /// <param name="Previous">The deleted keys and values, if requested.</param>
    public sealed record Deleted(long Revision, long Count, IReadOnlyList<KeyRecord> Previous) : V3Result;

    /// <param name="Revision">The current revision after the transaction.</param>
    /// <param name="Succeeded">Whether all comparisons were true.</param>
    /// <param name="Results">One result for each request executed.</param>
    public sealed record Txn(long Revision, bool Succeeded, ImmutableArray<V3Result> Results) : V3Result
    {
        /// <summary>Whether ranges were skipped because they read too many keys. All writes were applied.</summary>
        public bool IsTooLarge { get; init; }

        /// <summary>Why a range could not be read, if so. All writes were applied, and the results lack the ranges.</summary>
        public V3Error? RangeError { get; init; }
    }

    /// <summary>A lease was granted.</summary>
    public sealed record Granted(long Revision, Lease Lease) : V3Result;

    /// <summary>A lease was revoked or checkpointed, or users or roles were changed.</summary>
    public sealed record Done(long Revision) : V3Result;

    /// <summary>The history was compacted.</summary>
    /// <param name="Revision">The current revision.</param>
    /// <param name="Changes">The number of changes removed.</param>
    public sealed record Compacted(long Revision, long Changes) : V3Result;

    /// <summary>The alarms that were listed, or the one that was changed.</summary>
    public sealed record Alarms(IReadOnlyList<Alarm> List) : V3Result;

    /// <summary>A token was issued or renewed by the entry at an index.</summary>
    public sealed record LoggedIn(ulong Index) : V3Result;

    /// <summary>The request was rejected and changed nothing.</summary>
    public sealed record Rejected(V3Error Error) : V3Result;
}
