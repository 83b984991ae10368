using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Keys;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc;

/// <summary>The keys of the v3 API at all revisions since the last compaction, and their leases.</summary>
/// <remarks>
/// One thread writes; all others get the store as a <see cref="RevisionReader"/>. The same requests in the same order give the
/// same revisions, answers and hashes on every member, and in etcd.
/// </remarks>
public sealed class RevisionStore : RevisionReader
{
    private const long LeaseTtlSecondsMax = 9_000_000_000;

    private int _changes; // Of the request that is being carried out.

    public RevisionStore()
        : this(new RevisionData())
    {
    }

    internal RevisionStore(RevisionData data)
        : base(data)
    {
    }

    /// <summary>What the request that is being carried out sees: its own changes, too.</summary>
    private RevisionView Now => new(Data, _changes == 0 ? CurrentRevision : CurrentRevision + 1, CompactedRevision);

    /// <summary>The store of this moment, which can be written while this one goes on.</summary>
    public RevisionSnapshot Freeze() => new(
        Data.Log.Blocks, CurrentRevision, CompactedRevision, Leases.Copy(), Alarms.List(AlarmKind.None));

    /// <summary>
    /// Takes over what <paramref name="loaded"/> has, which nobody uses from then on. Readers that are at work go on with what there was.
    /// </summary>
    public void Restore(RevisionStore loaded)
    {
        lock (Feeds.Gate)
        {
            var next = CurrentRevision + 1;
            Data = loaded.Data;
            Feeds.MissFrom(next);
        }
    }

    /// <summary>Applies a request atomically.</summary>
    /// <param name="request">A range, put, delete or transaction.</param>
    /// <param name="hasWaiter">Whether a client waits for the result. If not, no range is read and no previous value is collected.</param>
    public KeyResult Apply(KeyRequest request, bool hasWaiter = true)
    {
        if (FindAlarm(request) is { } alarm)
        {
            return new KeyResult.Refused(alarm);
        }

        var result = request switch
        {
            PutRequest put => (FindMissingLease(put) ?? FindMissingKey(put)) is { } error ? new KeyResult.Refused(error) : Put(put),
            TxnRequest txn => ApplyTxn(txn, hasWaiter),
            _ => Execute(request, hasWaiter ? new TxnBudget(Data.Index) : null),
        };
        Commit();
        return result;
    }

    /// <summary>Begins a lease.</summary>
    /// <param name="id">Its ID.</param>
    /// <param name="ttlSeconds">How long it lasts; the caller has raised it to what it grants at least.</param>
    public KeyResult Grant(long id, long ttlSeconds)
    {
        KeyError? error =
            Alarms.Has(AlarmKind.Corrupt) ? KeyError.Corrupt
            : Alarms.Has(AlarmKind.NoSpace) ? KeyError.NoSpace
            : id == 0 ? KeyError.LeaseNotFound
            : ttlSeconds > LeaseTtlSecondsMax ? KeyError.LeaseTtlTooLarge
            : Leases.TryFind(id, out _) ? KeyError.LeaseExists
            : null;
        if (error is { } refused)
        {
            return new KeyResult.Refused(refused);
        }

        var lease = new Lease(id, ttlSeconds, RemainingTtlSeconds: 0);
        Leases.Add(lease);
        return new KeyResult.Granted(CurrentRevision, lease);
    }

    /// <summary>Ends a lease and deletes its keys, in one revision.</summary>
    public KeyResult Revoke(long id)
    {
        if (Alarms.Has(AlarmKind.Corrupt) || !Leases.TryFind(id, out _))
        {
            return new KeyResult.Refused(Alarms.Has(AlarmKind.Corrupt) ? KeyError.Corrupt : KeyError.LeaseNotFound);
        }

        var keys = Leases.KeysOf(id);
        Leases.Remove(id); // First, or each key would be taken off it one by one.
        foreach (var key in keys)
        {
            Delete(KeyRange.Of(key), deleted: null);
        }

        Commit();
        return new KeyResult.Done(CurrentRevision);
    }

    /// <summary>Notes how much of a lease was left, for a leader that does not know when it began. Nothing if it is gone.</summary>
    /// <param name="id">The lease.</param>
    /// <param name="remainingTtlSeconds">0: all of it.</param>
    public void Checkpoint(long id, long remainingTtlSeconds) => Leases.Checkpoint(id, remainingTtlSeconds);

    /// <summary>
    /// Gives up all that nobody sees at <paramref name="revision"/> or later. <see cref="ContinueCompaction"/> frees its memory.
    /// </summary>
    public KeyResult Compact(long revision)
    {
        KeyError? error =
            Alarms.Has(AlarmKind.Corrupt) ? KeyError.Corrupt
            : revision <= CompactedRevision ? KeyError.Compacted
            : revision > CurrentRevision ? KeyError.FutureRevision
            : null;
        if (error is { } refused)
        {
            return new KeyResult.Refused(refused);
        }

        var before = Data.CompactedChanges;
        Data.CompactedChanges = Data.Log.CountStaleAt(revision);
        Data.Log.NoteCompaction(revision);
        Data.Compact(revision);
        return new KeyResult.Compacted(CurrentRevision, Data.CompactedChanges - before);
    }

    /// <summary>Whether there is memory left to free.</summary>
    public bool IsCompacting => Data.Sweep.HasWork;

    /// <summary>Frees some of the memory that compactions gave up, in less than a millisecond. No answer depends on it.</summary>
    /// <returns>Whether to go on at once. False when all is done, and when readers have to leave first.</returns>
    public bool ContinueCompaction() => Data.Sweep.Continue();

    /// <summary>Activates an alarm, unless it is active already.</summary>
    /// <returns>False if the alarm has no known type, and is ignored.</returns>
    public bool Raise(Alarm alarm) => Alarms.Raise(alarm);

    /// <summary>Ends an alarm.</summary>
    /// <returns>False if there is none.</returns>
    public bool End(Alarm alarm) => Alarms.End(alarm);

    private KeyError? FindAlarm(KeyRequest request) =>
        Alarms.Has(AlarmKind.Corrupt) ? KeyError.Corrupt
        : Alarms.Has(AlarmKind.NoSpace) && request is (PutRequest or TxnRequest { HasPuts: true }) ? KeyError.NoSpace
        : null;

    private KeyResult ApplyTxn(TxnRequest request, bool hasWaiter)
    {
        var before = Now;
        var plan = TxnPlan.Make(request, before.Holds);
        var error = plan.FindError(other => other is PutRequest put ? FindMissingKey(put) ?? FindMissingLease(put) : null)
            ?? plan.FindError(before.FindError);
        if (error is { } refused)
        {
            return new KeyResult.Refused(refused);
        }

        var budget = hasWaiter ? new TxnBudget(Data.Index) : null;
        var result = plan.Run(operation => Execute(operation, budget), () => Now.Current);
        return budget is { IsExceeded: true } ? result with { IsTooLarge = true } : result;
    }

    private KeyError? FindMissingKey(PutRequest put) =>
        (put.KeepsValue || put.KeepsLease) && !Now.TryFind(put.Key.Span, CurrentRevision, out _) ? KeyError.KeyNotFound : null;

    private KeyError? FindMissingLease(PutRequest put) =>
        put.Lease != 0 && !Leases.TryFind(put.Lease, out _) ? KeyError.LeaseNotFound : null;

    /// <summary>Executes one operation. Without a budget, no client waits for its result.</summary>
    private KeyResult Execute(KeyRequest request, TxnBudget? budget)
    {
        switch (request)
        {
            case PutRequest put:
                return Put(put);
            case RangeRequest range:
                return budget?.Read(Now, range) ?? KeyResult.Found.Skipped;
            case DeleteRangeRequest delete:
                var deleted = delete.WithPrevious && budget is not null ? new List<KeyRecord>() : null;
                var count = Delete(delete.Keys, deleted);
                return new KeyResult.Deleted(Now.Current, count, deleted ?? []);
            default:
                throw new ArgumentException($"{request.GetType().Name} is no request for keys.", nameof(request));
        }
    }

    private KeyResult.Put Put(PutRequest request)
    {
        var key = request.Key.Span;
        var place = Data.Index.Find(key);
        var newest = place.IsFound ? Data.Log.At(Data.Index[place]) : default;
        KeyRecord? previous = place.IsFound && !newest.IsDeletion ? newest : null;
        var was = previous is { } record ? record.Fields : default;
        var main = CurrentRevision + 1;
        var fields = new KeyFields
        {
            Key = key,
            CreateRevision = previous is null ? main : was.CreateRevision,
            ModRevision = main,
            Version = was.Version + 1,
            Value = request.KeepsValue ? was.Value : request.Value.Span,
            Lease = request.KeepsLease ? was.Lease : request.Lease,
        };
        Write(place, isDeletion: false, fields);
        if (fields.Lease != was.Lease)
        {
            Leases.Move(key, was.Lease, fields.Lease);
        }

        return new KeyResult.Put(main, request.WithPrevious ? previous : null);
    }

    private long Delete(KeyRange keys, List<KeyRecord>? deleted)
    {
        var count = 0L;
        var walk = new KeyWalk(Data.Index, keys.Key.Span);
        while (walk.MoveNext() && walk.Current is var newest && keys.EndsAfter(newest.Key))
        {
            if (newest.IsDeletion)
            {
                continue;
            }

            count++;
            deleted?.Add(newest);
            var fields = newest.Fields;
            Write(walk.Place, isDeletion: true, new KeyFields { Key = fields.Key });
            if (fields.Lease != 0)
            {
                Leases.Move(fields.Key, fields.Lease, to: 0);
            }
        }

        return count;
    }

    private void Write(KeyPlace place, bool isDeletion, in KeyFields fields)
    {
        Feeds.Note(Data.Write(place, new Revision(CurrentRevision + 1, _changes), isDeletion, fields));
        _changes++;
    }

    /// <summary>Lets readers see what was changed.</summary>
    private void Commit()
    {
        if (_changes != 0)
        {
            _changes = 0;
            lock (Feeds.Gate)
            {
                Data.CurrentRevision++;
                Feeds.Publish(Now);
            }
        }
    }
}
