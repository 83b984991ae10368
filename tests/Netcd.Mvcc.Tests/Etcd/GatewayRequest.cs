using System.Text.Json.Nodes;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Tests.Etcd;

/// <summary>Converts requests to the format of etcd's JSON gateway.</summary>
internal static class GatewayRequest
{
    public static (string Path, JsonObject Body) Of(MvccRequest request) => request switch
    {
        RangeRequest range => ("kv/range", Range(range)),
        PutRequest put => ("kv/put", Put(put)),
        DeleteRangeRequest delete => ("kv/deleterange", Delete(delete)),
        TxnRequest txn => ("kv/txn", Txn(txn)),
        _ => throw new ArgumentException(request.GetType().Name, nameof(request)),
    };

    private static JsonObject Range(RangeRequest range) => new()
    {
        ["key"] = Base64(range.Keys.Key),
        ["range_end"] = Base64(range.Keys.End),
        ["limit"] = range.Limit,
        ["revision"] = range.Revision,

        // Without an order, etcd sorts only the first keys. The result must be the one that it gives with the default order.
        ["sort_order"] = (int)(range is { Order: SortOrder.None, Target: not SortTarget.Key } ? SortOrder.Ascending : range.Order),
        ["sort_target"] = (int)range.Target,
        ["keys_only"] = range.KeysOnly,
        ["count_only"] = range.CountOnly,
        ["min_mod_revision"] = range.ModRevisionMin,
        ["max_mod_revision"] = range.ModRevisionMax,
        ["min_create_revision"] = range.CreateRevisionMin,
        ["max_create_revision"] = range.CreateRevisionMax,
    };

    private static JsonObject Put(PutRequest put) => new()
    {
        ["key"] = Base64(put.Key),
        ["value"] = Base64(put.Value),
        ["lease"] = put.Lease,
        ["prev_kv"] = put.WithPrevious,
        ["ignore_value"] = put.IgnoreValue,
        ["ignore_lease"] = put.IgnoreLease,
    };

    private static JsonObject Delete(DeleteRangeRequest delete) => new()
    {
        ["key"] = Base64(delete.Keys.Key),
        ["range_end"] = Base64(delete.Keys.End),
        ["prev_kv"] = delete.WithPrevious,
    };

    private static JsonObject Txn(TxnRequest txn) => new()
    {
        ["compare"] = new JsonArray([.. txn.Compares.Select(Compare)]),
        ["success"] = new JsonArray([.. txn.Success.Select(Operation)]),
        ["failure"] = new JsonArray([.. txn.Failure.Select(Operation)]),
    };

    private static JsonObject Operation(MvccRequest request) => request switch
    {
        RangeRequest range => new() { ["request_range"] = Range(range) },
        PutRequest put => new() { ["request_put"] = Put(put) },
        DeleteRangeRequest delete => new() { ["request_delete_range"] = Delete(delete) },
        TxnRequest txn => new() { ["request_txn"] = Txn(txn) },
        _ => throw new ArgumentException(request.GetType().Name, nameof(request)),
    };

    private static JsonObject Compare(Compare compare)
    {
        var json = new JsonObject
        {
            ["result"] = (int)compare.Result,
            ["target"] = (int)compare.Target,
            ["key"] = Base64(compare.Keys.Key),
            ["range_end"] = Base64(compare.Keys.End),
        };
        if (compare.Target == CompareTarget.Value)
        {
            json["value"] = Base64(compare.Value);
        }
        else
        {
            json[compare.Target switch
            {
                CompareTarget.Version => "version",
                CompareTarget.CreateRevision => "create_revision",
                CompareTarget.ModRevision => "mod_revision",
                _ => "lease",
            }] = compare.Number;
        }

        return json;
    }

    private static string Base64(ReadOnlyMemory<byte> bytes) => Convert.ToBase64String(bytes.Span);
}
