using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Tests.Model;

/// <summary>A reference model of the MVCC store. Computes the expected responses from a plain list of all changes.</summary>
internal sealed class MvccModel
{
    private readonly List<Change> _changes = [];
    private readonly SortedDictionary<long, bool> _leases = [];
    private int _sub;

    public long Current { get; private set; } = 1;

    public long Compacted { get; private set; } = -1;

    private long Newest => _sub == 0 ? Current : Current + 1;

    public string Apply(MvccRequest request)
    {
        var result = request switch
        {
            PutRequest put => FindError(put, leaseFirst: true) ?? Execute(put, new Queue<bool>()),
            TxnRequest txn => Txn(txn),
            _ => Execute(request, new Queue<bool>()),
        };
        Commit();
        return result;
    }

    public string Grant(long id) => _leases.TryAdd(id, true) ? $"granted {Current} {id}" : "LeaseExists";

    public string Revoke(long id)
    {
        if (!_leases.Remove(id))
        {
            return "LeaseNotFound";
        }

        foreach (var change in State(Current).Where(change => change.Lease == id).ToList())
        {
            Add(change.Key, value: null, lease: 0);
        }

        Commit();
        return $"done {Current}";
    }

    public string Compact(long revision)
    {
        if (revision <= Compacted || revision > Current)
        {
            return revision <= Compacted ? "Compacted" : "FutureRevision";
        }

        Compacted = revision;
        return $"done {Current}";
    }

    public string? History(KeyRange keys, long from) => from < Compacted
        ? null
        : string.Join("; ", Retained().Where(change => change.Main >= from && InRange(keys, change.Key)).Select(change =>
        {
            var previous = change.Main > Compacted && !(change.Value is not null && change.Created == change.Main)
                ? State(change.Main - 1).FirstOrDefault(other => other.Key == change.Key)
                : null;
            return $"{change.Main}.{change.Sub} {change}{(previous is null ? "" : $" was {previous}")}";
        }));

    /// <summary>Returns the changes that etcd includes in <c>HashKV</c>.</summary>
    public IEnumerable<(long Main, long Sub)> Hashed(long revision)
    {
        var at = revision == 0 ? Current : revision;
        var kept = State(at).ToHashSet();
        return Retained()
            .Where(change => change.Main <= at
                && (change.Main > Compacted || (change.Value is not null && (kept.Count == 0 || kept.Contains(change)))))
            .Select(change => (change.Main, (long)change.Sub));
    }

    /// <summary>Returns all keys as of a revision, in key order.</summary>
    private IEnumerable<Change> State(long revision) => _changes
        .Where(change => change.Main <= revision)
        .GroupBy(change => change.Key)
        .Select(changes => changes.Last())
        .Where(change => change.Value is not null)
        .OrderBy(change => change.Key, StringComparer.Ordinal);

    /// <summary>Returns the changes that survive compaction.</summary>
    private IEnumerable<Change> Retained()
    {
        var compacted = State(Compacted).ToHashSet();
        return _changes.Where(change => change.Main >= Compacted || compacted.Contains(change));
    }

    private string Txn(TxnRequest request)
    {
        var before = State(Current).ToList();
        var path = new Queue<bool>();
        Choose(request);
        var choices = new Queue<bool>(path);
        return (Check(request, put => FindError(put, leaseFirst: false), choices)
            ?? Check(request, FindRangeError, new Queue<bool>(path))) ?? WithRevision(Execute(request, path));

        string WithRevision(string result) => $"{Newest} {result}";

        void Choose(TxnRequest txn)
        {
            var holds = txn.Compares.All(compare => Holds(compare, before));
            path.Enqueue(holds);
            foreach (var nested in (holds ? txn.Success : txn.Failure).OfType<TxnRequest>())
            {
                Choose(nested);
            }
        }
    }

    private static string? Check(TxnRequest txn, Func<MvccRequest, string?> find, Queue<bool> choices)
    {
        string? error = null;
        foreach (var request in choices.Dequeue() ? txn.Success : txn.Failure)
        {
            var found = request is TxnRequest nested ? Check(nested, find, choices) : find(request);
            error ??= found;
        }

        return error;
    }

    private string? FindRangeError(MvccRequest request) => request is not RangeRequest range || range.Revision == 0 ? null
        : range.Revision > Current ? "FutureRevision"
        : range.Revision < Compacted ? "Compacted"
        : null;

    private string? FindError(MvccRequest request, bool leaseFirst)
    {
        if (request is not PutRequest put)
        {
            return null;
        }

        var lease = put.Lease != 0 && !_leases.ContainsKey(put.Lease) ? "LeaseNotFound" : null;
        var key = (put.IgnoreValue || put.IgnoreLease) && Find(put.Key) is null ? "KeyNotFound" : null;
        return leaseFirst ? lease ?? key : key ?? lease;
    }

    private string Execute(MvccRequest request, Queue<bool> path)
    {
        switch (request)
        {
            case PutRequest put:
                var old = Find(put.Key);
                Add(
                    Text.Of(put.Key.Span),
                    put.IgnoreValue ? old!.Value : Text.Of(put.Value.Span), // The key's existence was checked earlier.
                    put.IgnoreLease ? old!.Lease : put.Lease);
                return $"put {Newest} [{(put.WithPrevious ? old : null)}]";
            case DeleteRangeRequest delete:
                var deleted = State(Newest).Where(change => InRange(delete.Keys, change.Key)).ToList();
                deleted.ForEach(change => Add(change.Key, value: null, lease: 0));
                return $"deleted {Newest} {deleted.Count} [{(delete.WithPrevious ? string.Join(", ", deleted) : "")}]";
            case RangeRequest range:
                return Range(range);
            case TxnRequest txn:
                var holds = path.Dequeue();
                var results = new List<string>();
                foreach (var inner in holds ? txn.Success : txn.Failure)
                {
                    results.Add(Execute(inner, path));
                }

                return $"txn {holds} <{string.Join("; ", results)}>";
            default:
                throw new ArgumentException(request.GetType().Name, nameof(request));
        }
    }

    private string Range(RangeRequest range)
    {
        if (range.Revision > Newest || (range.Revision > 0 && range.Revision < Compacted))
        {
            return range.Revision > Newest ? "FutureRevision" : "Compacted";
        }

        var all = State(range.Revision <= 0 ? Newest : range.Revision).Where(change => InRange(range.Keys, change.Key)).ToList();
        if (range.CountOnly)
        {
            return Text.Found(Newest, [], all.Count, hasMore: false);
        }

        var matches = all.Where(change =>
            (range.ModRevisionMin == 0 || change.Main >= range.ModRevisionMin)
            && (range.ModRevisionMax == 0 || change.Main <= range.ModRevisionMax)
            && (range.CreateRevisionMin == 0 || change.Created >= range.CreateRevisionMin)
            && (range.CreateRevisionMax == 0 || change.Created <= range.CreateRevisionMax)).ToList();
        var limit = range.Limit <= 0 ? int.MaxValue : (int)range.Limit;
        var sorted = range.Target switch
        {
            SortTarget.Key => matches,
            SortTarget.Value => Sorted(change => change.Value!), // There are no tombstones here.
            SortTarget.Version => Sorted(change => $"{change.Version:D9}"),
            SortTarget.CreateRevision => Sorted(change => $"{change.Created:D9}"),
            SortTarget.ModRevision => Sorted(change => $"{change.Main:D9}"),
            _ => throw new ArgumentException($"{range.Target}", nameof(range)),
        };
        if (range.Target == SortTarget.Key && range.Order == SortOrder.Descending)
        {
            sorted.Reverse();
        }

        return Text.Found(
            Newest, sorted.Take(limit).Select(change => range.KeysOnly ? change.Key : $"{change}"), all.Count, sorted.Count > limit);

        List<Change> Sorted(Func<Change, string> by) => range.Order == SortOrder.Descending
            ? [.. matches.OrderByDescending(by, StringComparer.Ordinal)]
            : [.. matches.OrderBy(by, StringComparer.Ordinal)];
    }

    private static bool Holds(Compare compare, List<Change> state)
    {
        var keys = state.Where(change => InRange(compare.Keys, change.Key)).ToList();
        if (keys.Count == 0)
        {
            return compare.Target != CompareTarget.Value && Satisfies(compare.Result, 0L.CompareTo(compare.Number));
        }

        return keys.TrueForAll(key => Satisfies(compare.Result, compare.Target switch
        {
            CompareTarget.Value => string.CompareOrdinal(key.Value, Text.Of(compare.Value.Span)),
            CompareTarget.Version => key.Version.CompareTo(compare.Number),
            CompareTarget.CreateRevision => key.Created.CompareTo(compare.Number),
            CompareTarget.ModRevision => key.Main.CompareTo(compare.Number),
            CompareTarget.Lease => key.Lease.CompareTo(compare.Number),
            _ => throw new ArgumentException($"{compare.Target}", nameof(compare)),
        }));

        static bool Satisfies(CompareResult result, int order) => result switch
        {
            CompareResult.Equal => order == 0,
            CompareResult.NotEqual => order != 0,
            CompareResult.Less => order < 0,
            CompareResult.Greater => order > 0,
            _ => throw new ArgumentException($"{result}", nameof(result)),
        };
    }

    private static bool InRange(KeyRange range, string key)
    {
        var (first, end) = (Text.Of(range.Key.Span), Text.Of(range.End.Span));
        return end.Length == 0
            ? key == first
            : string.CompareOrdinal(key, first) >= 0 && (end == "\0" || string.CompareOrdinal(key, end) < 0);
    }

    private Change? Find(ReadOnlyMemory<byte> key) => State(Newest).FirstOrDefault(change => change.Key == Text.Of(key.Span));

    private void Add(string key, string? value, long lease)
    {
        var old = State(Newest).FirstOrDefault(change => change.Key == key);
        _changes.Add(new Change(Current + 1, _sub++, key, value, old?.Created ?? Current + 1, (old?.Version ?? 0) + 1, lease));
    }

    private void Commit() => (Current, _sub) = (Newest, 0);

    private sealed record Change(long Main, int Sub, string Key, string? Value, long Created, long Version, long Lease)
    {
        public override string ToString() => Value is null ? $"{Key} deleted" : Text.Row(Key, Value, Created, Main, Version, Lease);
    }
}
