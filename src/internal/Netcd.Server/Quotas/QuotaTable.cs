using System.Collections.Immutable;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Usage;
using Netcd.Server.Entries;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Server.Quotas;

/// <summary>The prefixes of one limits file, and what a write adds to each. Immutable.</summary>
internal sealed class QuotaTable
{
    /// <summary>The most that a record takes beside its key and value.</summary>
    private const long RecordBytes = 72;

    private readonly PrefixAccount[] _byPosition;
    private readonly MvccReader _v3;
    private readonly V2StoreReader _v2;

    public QuotaTable(IReadOnlyList<PrefixAccount> accounts, bool onlyLogs, MvccReader v3, V2StoreReader v2)
    {
        Accounts = accounts;
        OnlyLogs = onlyLogs;
        (_v3, _v2) = (v3, v2);
        var byCounter = accounts.ToDictionary(static account => account.Counter);
        Prefixes = new PrefixTable(byCounter.Keys);
        _byPosition = [.. Prefixes.Counters.Select(counter => byCounter[counter])];
    }

    /// <summary>In the order of the file.</summary>
    public IReadOnlyList<PrefixAccount> Accounts { get; }

    public PrefixTable Prefixes { get; }

    public bool OnlyLogs { get; }

    /// <summary>Returns what a write adds to prefixes with a quota, or null if nothing.</summary>
    /// <param name="write">A <see cref="MvccRequest"/> or a <see cref="V2Command"/>.</param>
    /// <param name="isExact">Whether to look v3 keys up. If not, each counts as new, which is cheaper.</param>
    public List<PrefixCharge>? Charge(object write, bool isExact) => write switch
    {
        PutRequest put => Charge(put, parent: null, isExact),
        TxnRequest txn => Merge(Charge(txn.Success, txn, isExact), Charge(txn.Failure, txn, isExact), Math.Max),
        V2Command { Method: V2Method.Put or V2Method.Post } command => Charge(command),
        _ => null,
    };

    private List<PrefixCharge>? Charge(ImmutableArray<MvccRequest> branch, TxnRequest txn, bool isExact)
    {
        List<PrefixCharge>? sum = null;
        foreach (var request in branch)
        {
            var charges = request is PutRequest put ? Charge(put, txn, isExact) : Charge(request, isExact);
            sum = Merge(sum, charges, static (one, other) => one + other);
        }

        return sum;
    }

    private List<PrefixCharge>? Charge(PutRequest put, TxnRequest? parent, bool isExact)
    {
        List<PrefixCharge>? charges = null;
        for (var position = Prefixes.Find(put.Key.Span); position != PrefixTable.None; position = Prefixes.ParentOf(position))
        {
            if (_byPosition[position] is { Rule: not { Bytes: null, Keys: null } } account)
            {
                charges ??= new(capacity: 1);
                charges.Add(isExact || put.IgnoreValue ? ChargeExactly(put, parent, account) : ChargeAsNew(put, account));
            }
        }

        return charges;
    }

    private static PrefixCharge ChargeAsNew(PutRequest put, PrefixAccount account) =>
        new(account, RecordBytes + put.Key.Length + put.Value.Length, Keys: 1, Steps: 0);

    private PrefixCharge ChargeExactly(PutRequest put, TxnRequest? parent, PrefixAccount account)
    {
        var old = _v3.MeasureUpdates(put.Key.Span, account.FullAt, updatesMax: 0);
        var kind = OverQuotaWrite.Find(put, parent, _v3, account.FullAt);
        var bytes = put.IgnoreValue ? old?.ValueBytes ?? 0 : put.Value.Length;
        return new(account, RecordBytes + put.Key.Length + bytes, Keys: old is null && kind is null ? 1 : 0, kind?.Steps ?? 0);
    }

    /// <summary>v2 keeps no history, so a write adds only what its value grows.</summary>
    private List<PrefixCharge>? Charge(V2Command command)
    {
        if (command is { Method: V2Method.Put, Refresh: true, PrevExist: not false }) // Any other refresh creates its key.
        {
            return null;
        }

        var path = command.Method == V2Method.Post ? command.Path.Append("00000000000000000000"u8) : command.Path;
        var old = command.Method == V2Method.Post ? null : _v2.Peek(path);
        var keys = old is null && !command.Directory ? 1 : 0;
        var bytes = old is { } node ? Math.Max(NodeSize.OfText(command.Value) - NodeSize.OfText(node.Value), 0)
            : _v2.Peek(path.Parent) is null ? NodeSize.OfNewKey(path, command.Value)
            : NodeSize.OverheadBytes + NodeSize.OfText(path.Span) + NodeSize.OfText(command.Value);

        List<PrefixCharge>? charges = null;
        byte[] key = [.. path.Span[KeySpaces.Client.Span.Length..], (byte)'/'];
        for (var position = Prefixes.Find(key); bytes > 0 && position != PrefixTable.None; position = Prefixes.ParentOf(position))
        {
            if (_byPosition[position] is { V2Directory: { } directory, Rule: not { Bytes: null, Keys: null } } account
                && path.IsWithin(directory))
            {
                (charges ??= []).Add(new(account, bytes, keys, Steps: 0));
            }
        }

        return charges;
    }

    private static List<PrefixCharge>? Merge(List<PrefixCharge>? all, List<PrefixCharge>? more, Func<long, long, long> combine)
    {
        if (all is null || more is null)
        {
            return all ?? more;
        }

        foreach (var charge in more)
        {
            var index = all.FindIndex(other => other.Account == charge.Account);
            if (index < 0)
            {
                all.Add(charge);
                continue;
            }

            var (account, bytes, keys, steps) = all[index];
            all[index] = new(account, combine(bytes, charge.Bytes), combine(keys, charge.Keys), Math.Min(steps, charge.Steps));
        }

        return all;
    }
}
