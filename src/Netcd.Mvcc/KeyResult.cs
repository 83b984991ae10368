using System.Collections.Immutable;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc;

/// <summary>The outcome of a request.</summary>
public abstract record KeyResult
{
    private KeyResult()
    {
    }

    /// <summary>What a range has.</summary>
    /// <param name="Revision">The newest one that the answer could see, also if an older one was asked for.</param>
    /// <param name="Keys">In the order asked for.</param>
    /// <param name="Count">All keys of the range, whatever filters and limit left.</param>
    /// <param name="HasMore">Whether the limit cut something off.</param>
    /// <param name="KeysOnly">Whether values are to be left out.</param>
    public sealed record Found(long Revision, IReadOnlyList<KeyRecord> Keys, long Count, bool HasMore, bool KeysOnly) : KeyResult
    {
        /// <summary>Stands for a range that was not read: no client waits for it, or the result is too large.</summary>
        public static readonly Found Skipped = new(Revision: 0, Keys: [], Count: 0, HasMore: false, KeysOnly: false);
    }

    /// <summary>A key was set.</summary>
    /// <param name="Revision">The one of this change.</param>
    /// <param name="Previous">What was there, if asked for.</param>
    public sealed record Put(long Revision, KeyRecord? Previous) : KeyResult;

    /// <param name="Revision">The one of the deletions; if there were none, the one before.</param>
    /// <param name="Count">How many keys were deleted.</param>
    /// <param name="Previous">What they were, if asked for.</param>
    public sealed record Deleted(long Revision, long Count, IReadOnlyList<KeyRecord> Previous) : KeyResult;

    /// <param name="Revision">The newest one after it.</param>
    /// <param name="Succeeded">Whether all conditions held.</param>
    /// <param name="Results">One for each request that was carried out.</param>
    public sealed record Txn(long Revision, bool Succeeded, ImmutableArray<KeyResult> Results) : KeyResult
    {
        /// <summary>Whether ranges were skipped because they read too many keys. All writes were applied.</summary>
        public bool IsTooLarge { get; init; }
    }

    /// <summary>A lease was granted.</summary>
    public sealed record Granted(long Revision, Lease Lease) : KeyResult;

    /// <summary>A lease was revoked.</summary>
    public sealed record Done(long Revision) : KeyResult;

    /// <summary>Old revisions were given up.</summary>
    /// <param name="Revision">The newest one.</param>
    /// <param name="Changes">How many changes went with them.</param>
    public sealed record Compacted(long Revision, long Changes) : KeyResult;

    /// <summary>The alarms that were looked up, or the one that was changed.</summary>
    public sealed record Alarms(IReadOnlyList<Alarm> List) : KeyResult;

    /// <summary>Nothing was changed.</summary>
    public sealed record Refused(KeyError Error) : KeyResult;
}
