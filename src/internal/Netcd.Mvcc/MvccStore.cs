using System.Collections.Immutable;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Compaction;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Keys;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Usage;
using Netcd.Mvcc.Values;
using Netcd.Wire.Buckets;

namespace Netcd.Mvcc;

/// <summary>The MVCC store: the v3 keys at all revisions since the last compaction, and their leases.</summary>
/// <remarks>
/// One thread writes; all others use the store as a <see cref="MvccReader"/>. It is deterministic: the same requests in the same
/// order give the same revisions, responses and hashes on every member and in etcd.
/// </remarks>
public sealed class MvccStore : MvccReader
{
    private const long LeaseTtlSecondsMax = 9_000_000_000;
    private const int CompactionHashesMax = 10; // As in etcd.

    private readonly WorkMeter _work = new();
    private int _pendingChanges; // Made by the request being applied.

    public MvccStore()
        : this(new MvccState())
    {
    }

    internal MvccStore(MvccState data)
        : base(data) => Prefixes = new PrefixLedger(this);

    /// <summary>The usage of chosen prefixes.</summary>
    public PrefixLedger Prefixes { get; }

    /// <summary>Whether a snapshot has the checkpointed TTLs of leases. Otherwise they last until a restart, as in etcd.</summary>
    public Func<bool> PersistsLeaseCheckpoints { get; set; } = static () => false;

    /// <summary>Called about each millisecond within a large deletion or revocation. It must neither write nor freeze the store.</summary>
    public Action? OnLongWork
    {
        get => _work.OnSlice;
        set => _work.OnSlice = value;
    }

    /// <summary>The keys between two calls of <see cref="OnLongWork"/>.</summary>
    public int SliceKeys
    {
        get => _work.SliceKeys;
        set => _work.SliceKeys = value;
    }

    /// <summary>The hashes of the last compactions since the store was loaded, oldest first. Readable from any thread.</summary>
    public ImmutableList<CompactionHash> CompactionHashes
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    } = [];

    /// <summary>Whether a request has made changes that no reader sees yet. After an exception, it cannot be applied again.</summary>
    public bool HasPendingChanges => _pendingChanges != 0;

    /// <summary>The view of the request being applied, including its own uncommitted changes.</summary>
    private MvccView WriteView => new(Data, _pendingChanges == 0 ? CurrentRevision : CurrentRevision + 1, CompactedRevision);

    /// <summary>Takes a snapshot that can be saved while the store keeps changing.</summary>
    public MvccSnapshot Freeze() => new(Data, Leases.Freeze(PersistsLeaseCheckpoints()));

    /// <summary>Captures the records so far, which any thread may then read without their long values.</summary>
    public HeaderSource FreezeHeaders() => new RecordHeaders(Data.Log.Blocks).Read;

    /// <summary>Lists the keys that were changed from one revision up to another, without reading a value. Any thread.</summary>
    public IReadOnlyList<byte[]> ListKeysChanged(Revision first, Revision last, int keysMax)
    {
        var end = Math.Min(last.Main, CurrentRevision);
        var keys = new List<byte[]>();
        foreach (var record in new RecordCursor(Data.Log.Blocks, first.Main, end))
        {
            var isBefore = record.Main == first.Main && record.Revision.Sub < first.Sub;
            var isAfter = record.Main == last.Main && record.Revision.Sub > last.Sub;
            if (isAfter || keys.Count == keysMax)
            {
                break;
            }

            var key = record.Key.ToArray();
            if (!isBefore && !keys.Exists(other => other.AsSpan().SequenceEqual(key)))
            {
                keys.Add(key);
            }
        }

        return keys;
    }

    /// <summary>Reads values from a file from now on, which has all records so far. Without one, all values stay in memory.</summary>
    /// <param name="file">The file.</param>
    /// <param name="cacheBytes">The memory for the newest values.</param>
    public void Attach(IValueFile file, long cacheBytes)
    {
        Invariant.Holds(!HasPendingChanges);
        var values = Data.Log.Values;
        (values.File, values.Recent.CacheBytes) = (file, cacheBytes);
        (values.Recent.SavedRevision, Data.SavedBytes) = (CurrentRevision, Data.Log.PutBytes);
    }

    /// <summary>Returns a function that any thread calls once the file has all records so far.</summary>
    public Action PrepareToMarkSaved()
    {
        Invariant.Holds(!HasPendingChanges);
        var (data, revision, bytes) = (Data, CurrentRevision, Data.Log.PutBytes);
        return () => (data.Log.Values.Recent.SavedRevision, data.SavedBytes) = (revision, bytes);
    }

    /// <summary>Frees the memory of saved values that the cache has no room for, or that are mostly overwritten or deleted.</summary>
    /// <remarks>If the store is larger than the cache, most reads miss it anyway, and a quarter of it serves the watches.</remarks>
    public void TrimValues()
    {
        var (ring, storeBytes) = (Data.Log.Values.Recent, Data.Log.UncompactedBytes);
        ring.Trim(Math.Min(storeBytes > ring.CacheBytes ? ring.CacheBytes / 4 : long.MaxValue, (4 * Data.Log.CurrentBytes) + (4 << 20)));
    }

    /// <summary>Captures what the last compaction has left, so that the rest can be removed from the file.</summary>
    public CompactedHistory FreezeCompaction() => new(Data.Log.Blocks, CompactedRevision, ClosePins());

    /// <summary>Returns the pins since the last call. Later holds do not cover what is unreadable now.</summary>
    public ValuePins ClosePins() => ReplacePins();

    /// <summary>
    /// Takes over the state of <paramref name="loaded"/>, which must not be used afterwards. Reads in progress finish on the old state.
    /// </summary>
    public void Restore(MvccStore loaded)
    {
        lock (Feeds.Gate)
        {
            var next = CurrentRevision + 1;
            Data = loaded.Data;
            CompactionHashes = [];
            Prefixes.OnRestored();
            Feeds.MarkMissedFrom(next);
        }
    }

    /// <summary>Applies a request atomically.</summary>
    /// <param name="request">A range, put, delete or transaction.</param>
    /// <param name="hasWaiter">Whether a client waits for the result. If not, no range is read and no previous value is collected.</param>
    /// <param name="rules">The rules of the etcds that apply the same entry.</param>
    public V3Result Apply(MvccRequest request, bool hasWaiter = true, ApplyRules rules = default)
    {
        Invariant.Holds(!HasPendingChanges);
        if (WriteView.FindAlarm(request, rules) is { } alarm)
        {
            return new V3Result.Rejected(alarm);
        }

        var result = request switch
        {
            PutRequest put => (WriteView.FindMissingLease(put) ?? WriteView.FindMissingKey(put)) is { } error
                ? new V3Result.Rejected(error)
                : Put(put),
            TxnRequest txn => ApplyTxn(txn, hasWaiter, rules),
            _ => Execute(request, hasWaiter ? new TxnBudget(Data.Index) : null),
        };
        if (HasPendingChanges)
        {
            Withdrawals.Observe(request);
        }

        Commit();
        return result;
    }

    /// <summary>Grants a lease.</summary>
    /// <param name="id">The lease ID.</param>
    /// <param name="ttlSeconds">The TTL, which the caller has already raised to the minimum.</param>
    public V3Result Grant(long id, long ttlSeconds)
    {
        V3Error? error =
            Alarms.Has(AlarmKind.Corrupt) ? V3Error.Corrupt
            : Alarms.Has(AlarmKind.NoSpace) ? V3Error.NoSpace
            : id == 0 ? V3Error.LeaseNotFound
            : ttlSeconds > LeaseTtlSecondsMax ? V3Error.LeaseTtlTooLarge
            : Leases.TryFind(id, out _) ? V3Error.LeaseExists
            : null;
        if (error is { } rejection)
        {
            return new V3Result.Rejected(rejection);
        }

        var lease = new Lease(id, ttlSeconds, RemainingTtlSeconds: 0);
        Leases.Add(lease);
        return new V3Result.Granted(CurrentRevision, lease);
    }

    /// <summary>Revokes a lease and deletes its keys in one revision.</summary>
    public V3Result Revoke(long id)
    {
        if (Alarms.Has(AlarmKind.Corrupt) || !Leases.TryFind(id, out _))
        {
            return new V3Result.Rejected(Alarms.Has(AlarmKind.Corrupt) ? V3Error.Corrupt : V3Error.LeaseNotFound);
        }

        KeyPosition position = default;
        foreach (var key in Leases.Remove(id))
        {
            _work.CountKey();
            position = Data.Index.FindAfter(position, key.Span);
            if (position.IsFound && !Data.Log.At(Data.Index[position]).IsTombstone)
            {
                Write(position, isTombstone: true, new KeyValueFields { Key = key.Span });
            }
        }

        Commit();
        return new V3Result.Done(CurrentRevision);
    }

    /// <summary>Records a lease's remaining TTL, for a new leader that does not know when it started. Ignores an unknown lease.</summary>
    /// <param name="id">The lease ID.</param>
    /// <param name="remainingTtlSeconds">The remaining TTL, or 0 for the full TTL.</param>
    public void Checkpoint(long id, long remainingTtlSeconds) => Leases.Checkpoint(id, remainingTtlSeconds);

    /// <summary>
    /// Compacts all records that are not visible at <paramref name="revision"/> or later. <see cref="ContinueCompaction"/> frees their
    /// memory.
    /// </summary>
    public V3Result Compact(long revision)
    {
        V3Error? error =
            Alarms.Has(AlarmKind.Corrupt) ? V3Error.Corrupt
            : revision <= CompactedRevision ? V3Error.Compacted
            : revision > CurrentRevision ? V3Error.FutureRevision
            : null;
        if (error is { } rejection)
        {
            return new V3Result.Rejected(rejection);
        }

        Prefixes.OnCompacted();
        return new V3Result.Compacted(CurrentRevision, Data.Compact(revision));
    }

    /// <summary>Freezes the records of a compaction for hashing. Call it right after <see cref="Compact"/>.</summary>
    /// <param name="previous">The compacted revision before it.</param>
    public CompactionHash RecordCompactionHash(long previous)
    {
        var hash = new CompactionHash(Data.Log.Blocks, CompactedRevision, previous, PinValues(), Data.Log.Values.File);
        CompactionHashes = [.. CompactionHashes.TakeLast(CompactionHashesMax - 1), hash];
        return hash;
    }

    /// <summary>Whether compacted records remain to be freed.</summary>
    public bool IsCompacting => Data.Sweep.HasWork;

    /// <summary>Frees some compacted memory, in about a millisecond. Does not affect any response.</summary>
    /// <returns>Whether to call again at once. False when it is done or must wait for readers or for the file.</returns>
    public bool ContinueCompaction() => Data.Sweep.Step();

    /// <summary>Activates an alarm, unless it is active already.</summary>
    /// <returns>False if the alarm has no known type, and is ignored.</returns>
    public bool ActivateAlarm(Alarm alarm, SpaceShortage? shortage = null) => Alarms.Activate(alarm, shortage);

    /// <summary>Deactivates an alarm.</summary>
    /// <returns>False if it was not active.</returns>
    public bool DeactivateAlarm(Alarm alarm) => Alarms.Deactivate(alarm);

    /// <summary>Replaces the users and roles, and wakes the watches, which check their permissions.</summary>
    internal void SetAuth(V3AuthState auth)
    {
        if (Auth.IsEnabled && !auth.IsEnabled)
        {
            Data.Tokens = TokenTable.Empty;
        }

        lock (Feeds.Gate)
        {
            Data.Auth = auth;
            Feeds.WakeAll();
        }
    }

    /// <summary>Records a login or the renewal of a token.</summary>
    internal void AddToken(TokenRecord token) => Data.Tokens = Tokens.Apply(token);

    private V3Result ApplyTxn(TxnRequest request, bool hasWaiter, ApplyRules rules)
    {
        var before = WriteView;
        var plan = TxnPlan.Create(request, before.Evaluate);
        V3Error? skipped = null;
        if (rules.HasFlag(ApplyRules.SkipsRangeErrors))
        {
            skipped = plan.Requests.Select(before.FindError).FirstOrDefault(static error => error is not null);
            plan = skipped is null ? plan : plan with { Requests = plan.Requests.RemoveAll(static other => other is RangeRequest) };
        }

        if (before.FindError(plan) is { } refused)
        {
            return new V3Result.Rejected(refused);
        }

        var budget = hasWaiter ? new TxnBudget(Data.Index) : null;
        var result = plan.Run(operation => Execute(operation, budget), () => WriteView.Current);
        return skipped is not null ? result with { RangeError = skipped }
            : budget is { IsExceeded: true } ? result with { IsTooLarge = true }
            : result;
    }

    /// <summary>Executes one operation. Without a budget, no client waits for its result.</summary>
    private V3Result Execute(MvccRequest request, TxnBudget? budget)
    {
        switch (request)
        {
            case PutRequest put:
                return Put(put);
            case RangeRequest range:
                return budget?.Read(WriteView, range) ?? V3Result.Found.Skipped;
            case DeleteRangeRequest delete:
                var deleted = delete.WithPrevious && budget is not null ? new List<KeyRecord>() : null;
                var count = Delete(delete.Keys, deleted);
                return new V3Result.Deleted(WriteView.Current, count, deleted ?? []);
            default:
                throw new ArgumentException($"{request.GetType().Name} is not a key-value request.", nameof(request));
        }
    }

    private V3Result.Put Put(PutRequest request)
    {
        var key = request.Key.Span;
        var position = Data.Index.Find(key);
        var newest = position.IsFound ? Data.Log.At(Data.Index[position]) : default;
        KeyRecord? previous = position.IsFound && !newest.IsTombstone ? newest : null;
        var old = previous is { } record ? (request.IgnoreValue ? record.ReadFields() : record.Header) : default;
        var main = CurrentRevision + 1;
        var fields = new KeyValueFields
        {
            Key = key,
            CreateRevision = previous is null ? main : old.CreateRevision,
            ModRevision = main,
            Version = old.Version + 1,
            Value = request.IgnoreValue ? old.Value : request.Value.Span,
            Lease = request.IgnoreLease ? old.Lease : request.Lease,
        };
        Write(position, isTombstone: false, fields);
        if (fields.Lease != old.Lease)
        {
            Leases.Move(key, old.Lease, fields.Lease);
        }

        return new V3Result.Put(main, request.WithPrevious ? previous : null);
    }

    private long Delete(KeyRange keys, List<KeyRecord>? deleted)
    {
        var count = 0L;
        var walk = new KeyCursor(Data.Index, keys.Key.Span);
        while (walk.MoveNext() && walk.Current is var newest && keys.EndsAfter(newest.Key))
        {
            _work.CountKey();
            if (count > 0)
            {
                walk.PrefetchLeaf();
            }

            if (newest.IsTombstone)
            {
                continue;
            }

            count++;
            deleted?.Add(newest);
            var fields = newest.Header;
            Write(walk.Position, isTombstone: true, new KeyValueFields { Key = fields.Key });
            if (fields.Lease != 0)
            {
                Leases.Move(fields.Key, fields.Lease, to: 0);
            }
        }

        return count;
    }

    private void Write(KeyPosition position, bool isTombstone, in KeyValueFields fields)
    {
        var record = Data.Write(position, new Revision(CurrentRevision + 1, _pendingChanges), isTombstone, fields);
        Feeds.AddChange(record);
        Prefixes.Add(record);
        _pendingChanges++;
    }

    /// <summary>Makes the pending changes visible to readers.</summary>
    private void Commit()
    {
        if (_pendingChanges != 0)
        {
            Feeds.Prepare(WriteView, _work);
            _pendingChanges = 0;
            lock (Feeds.Gate)
            {
                Data.CurrentRevision++;
                Feeds.Publish(WriteView);
            }
        }
    }
}
