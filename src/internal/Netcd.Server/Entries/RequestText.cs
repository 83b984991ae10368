using Netcd.GoText;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Raft.Log;

namespace Netcd.Server.Entries;

/// <summary>Writes a request as etcd's log does: keys and options, and of a value only its size. The text is bounded.</summary>
public static class RequestText
{
    private const int TextBytesMax = 256;
    private const int TxnItemsMax = 8;

    /// <summary>Quotes a client's bytes. Printable UTF-8 stays readable, and nothing else can break the line or end the quotes.</summary>
    public static string Quote(ReadOnlySpan<byte> text) =>
        text.Length <= TextBytesMax ? GoQuote.Quote(text) : GoQuote.Quote(text[..TextBytesMax]) + "...";

    public static string QuoteName(string name) => Quote(AuthName.Encode(name));

    public static string OfV2(ulong requestId, string method, ReadOnlySpan<byte> path, int valueBytes, bool isRecursive) =>
        $"{Number("ID", requestId)}Method:\"{method}\" Path:{Quote(path)} {Number("value_size", valueBytes)}"
        + Switch("Recursive", isRecursive);

    public static string Of(MvccRequest request)
    {
        var itemsLeft = TxnItemsMax;
        return Of(request, ref itemsLeft);
    }

    /// <summary>Writes a command as its log entry has it. The request ID is the same on every member.</summary>
    public static string Of(V3Command command) =>
        $"header:<{Number("ID", command.RequestId)}{(command.Caller.User is { } user ? $"username:{QuoteName(user)} " : "")}> "
        + command switch
        {
            V3Command.Keys { Request: var request } => $"{NameOf(request)}:<{Of(request)}>",
            V3Command.Compaction compaction => $"compaction:<revision:{compaction.Revision} >",
            V3Command.Grant grant => $"lease_grant:<ttl:{grant.TtlSeconds}-second id:{grant.Lease:x16}>",
            V3Command.Revocation revocation => $"lease_revoke:<id:{revocation.Lease:x16}>",
            V3Command.Checkpoint => "lease_checkpoint:<>",
            V3Command.AlarmCommand => "alarm:<>",
            V3Command.AuthChange auth => $"auth:<{auth.Change.Kind}>",
            V3Command.Login => "authenticate:<>",
            V3Command.Malformed => "",
        };

    /// <summary>Writes an entry that has been applied, and so can be decoded.</summary>
    internal static string Of(Entry entry) => entry.Type != EntryType.Normal ? "conf_change:<>" : DecodedEntry.Of(entry) switch
    {
        { V2: { } v2 } => OfV2(v2.RequestId, NameOf(v2.Method), v2.Path.Span, v2.Value.Length, v2.Recursive),
        { Cluster: null } decoded when V3CommandCodec.Decode(decoded.Envelope) is { } v3 => Of(v3),
        _ => "",
    };

    private static string Of(MvccRequest request, ref int itemsLeft) => request switch
    {
        RangeRequest range => $"{Of(range.Keys)}{Number("limit", range.Limit)}{Number("revision", range.Revision)}"
            + $"{Switch("serializable", range.IsSerializable)}{Switch("keys_only", range.KeysOnly)}{Switch("count_only", range.CountOnly)}",
        PutRequest put => $"key:{Quote(put.Key.Span)} {Number("value_size", put.Value.Length)}{Number("lease", put.Lease)}"
            + Switch("prev_kv", put.WithPrevious),
        DeleteRangeRequest delete => Of(delete.Keys) + Switch("prev_kv", delete.WithPrevious),
        TxnRequest txn => $"compare:<{Join(txn.Compares, OfCompare, ref itemsLeft)}> "
            + $"success:<{Join(txn.Success, OfOperation, ref itemsLeft)}> failure:<{Join(txn.Failure, OfOperation, ref itemsLeft)}>",
        EmptyRequest => "",
    };

    private static string OfOperation(MvccRequest request, ref int itemsLeft) =>
        $"request_{NameOf(request)}:<{Of(request, ref itemsLeft)}> ";

    private static string OfCompare(Compare compare, ref int _) => compare.Target switch
    {
        CompareTarget.Version => $"{Of(compare.Keys)}version:{compare.Number} ",
        CompareTarget.CreateRevision => $"target:CREATE {Of(compare.Keys)}create_revision:{compare.Number} ",
        CompareTarget.ModRevision => $"target:MOD {Of(compare.Keys)}mod_revision:{compare.Number} ",
        CompareTarget.Value => $"target:VALUE {Of(compare.Keys)}value_size:{compare.Value.Length} ",
        _ => $"target:LEASE {Of(compare.Keys)}lease:{compare.Number} ",
    };

    private static string Of(KeyRange keys) => $"key:{Quote(keys.Key.Span)} {(keys.IsOneKey ? "" : $"range_end:{Quote(keys.End.Span)} ")}";

    /// <summary>Each list shows its first item, so that many compares do not hide the operations. A nested one may show none.</summary>
    private static string Join<T>(IReadOnlyList<T> items, ItemWriter<T> write, ref int itemsLeft)
    {
        var text = "";
        for (var i = 0; i < items.Count; i++)
        {
            if (itemsLeft <= (i == 0 ? -2 : 0))
            {
                return $"{text}... {items.Count - i} more ";
            }

            itemsLeft--;
            text += write(items[i], ref itemsLeft);
        }

        return text;
    }

    private static string NameOf(MvccRequest request) => request switch
    {
        RangeRequest => "range",
        PutRequest => "put",
        DeleteRangeRequest => "delete_range",
        TxnRequest or EmptyRequest => "txn",
    };

    private static string NameOf(V2Method method) => method == V2Method.QuorumGet ? "QGET" : method.ToString().ToUpperInvariant();

    private static string Number(string name, decimal value) => value == 0 ? "" : $"{name}:{value} ";

    private static string Switch(string name, bool isOn) => isOn ? $"{name}:true " : "";

    private delegate string ItemWriter<in T>(T item, ref int itemsLeft);
}
