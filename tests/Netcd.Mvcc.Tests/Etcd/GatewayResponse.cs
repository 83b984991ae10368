using System.Text.Json;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Tests.Etcd;

/// <summary>Converts responses of etcd's JSON gateway to the format of <see cref="Text"/>.</summary>
internal static class GatewayResponse
{
    public static string Of(MvccRequest request, JsonElement response) => response.TryGetProperty("error", out var error)
        ? Error(error.GetString() ?? "")
        : request is TxnRequest ? $"{Revision(response)} {Result(request, response)}" : Result(request, response);

    public static string Error(string message) => message switch
    {
        "etcdserver: key not found" => "KeyNotFound",
        "etcdserver: requested lease not found" => "LeaseNotFound",
        "etcdserver: lease already exists" => "LeaseExists",
        "etcdserver: mvcc: required revision has been compacted" => "Compacted",
        "etcdserver: mvcc: required revision is a future revision" => "FutureRevision",
        _ => message,
    };

    public static long Revision(JsonElement response) => Number(response.GetProperty("header"), "revision");

    private static string Result(MvccRequest request, JsonElement response)
    {
        switch (request)
        {
            case RangeRequest range:
                var keys = List(response, "kvs").Select(key => range.KeysOnly ? Bytes(key, "key") : Row(key));
                return Text.Found(Revision(response), keys, Number(response, "count"), response.TryGetProperty("more", out _));
            case PutRequest:
                return $"put {Revision(response)} [{(response.TryGetProperty("prev_kv", out var previous) ? Row(previous) : "")}]";
            case DeleteRangeRequest:
                return $"deleted {Revision(response)} {Number(response, "deleted")} ["
                    + $"{string.Join(", ", List(response, "prev_kvs").Select(Row))}]";
            case TxnRequest txn:
                var succeeded = response.TryGetProperty("succeeded", out _);
                var results = (succeeded ? txn.Success : txn.Failure).Zip(
                    List(response, "responses"), (inner, response) => Result(inner, response.EnumerateObject().Single().Value));
                return $"txn {succeeded} <{string.Join("; ", results)}>";
            default:
                throw new ArgumentException(request.GetType().Name, nameof(request));
        }
    }

    private static string Row(JsonElement key) => Text.Row(
        Bytes(key, "key"),
        Bytes(key, "value"),
        Number(key, "create_revision"),
        Number(key, "mod_revision"),
        Number(key, "version"),
        Number(key, "lease"));

    private static JsonElement[] List(JsonElement json, string name) =>
        json.TryGetProperty(name, out var list) ? [.. list.EnumerateArray()] : [];

    private static string Bytes(JsonElement json, string name) =>
        json.TryGetProperty(name, out var bytes) ? Text.Of(bytes.GetBytesFromBase64()) : "";

    private static long Number(JsonElement json, string name) =>
        json.TryGetProperty(name, out var number) ? long.Parse(number.GetString() ?? "", provider: null) : 0;
}
