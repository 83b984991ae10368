using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.TestKit.Histories;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos.Load.V3;

/// <summary>Builds and parses v3 gateway JSON: bytes are base64, numbers are strings, and default values are omitted.</summary>
internal static class V3Json
{
    /// <summary>The exclusive end of the range of keys under <see cref="V3ChaosKeys.Prefix"/>.</summary>
    private const string RangeEnd = V3ChaosKeys.Prefix + "0";

    public static RawRequest Request(string method, JsonObject message) =>
        RawRequest.Create("POST", $"/v3/{method}", [("Content-Type", "application/json")], message.ToJsonString());

    /// <summary>Builds a serializable read of all keys, which returns one member's local state.</summary>
    public static RawRequest ReadAll() => Request(
        "kv/range", new JsonObject { ["key"] = Encode(V3ChaosKeys.Prefix), ["range_end"] = Encode(RangeEnd), ["serializable"] = true });

    /// <summary>Watches all keys.</summary>
    public static RawRequest WatchAll(ulong fromRevision) => Request("watch", new JsonObject
    {
        ["create_request"] = new JsonObject
        {
            ["key"] = Encode(V3ChaosKeys.Prefix),
            ["range_end"] = Encode(RangeEnd),
            ["start_revision"] = fromRevision,
            ["prev_kv"] = true,
        },
    });

    public static JsonObject Put(string key, string value, long lease) => new()
    {
        ["key"] = Encode(key),
        ["value"] = Encode(value),
        ["lease"] = lease,
        ["prev_kv"] = true,
    };

    public static JsonObject Key(string key) => new() { ["key"] = Encode(key) };

    public static JsonNode Parse(string latin1Json) =>
        JsonNode.Parse(Encoding.Latin1.GetBytes(latin1Json)) ?? throw new FormatException($"Not an answer: {latin1Json}");

    public static ulong RevisionOf(JsonNode? response) => Number(response?["header"]?["revision"]);

    public static ulong Number(JsonNode? number) =>
        number is null ? 0 : ulong.Parse(number.ToString(), CultureInfo.InvariantCulture);

    /// <summary>Converts a key-value from a response. Null means that the key is absent.</summary>
    public static KeyState StateOf(JsonNode? found) => found is null
        ? KeyState.Absent
        : new KeyState(IsPresent: true, Text(found["value"]), V3ChaosKeys.IndexOf(Text(found["key"]), Number(found["mod_revision"])));

    public static string Text(JsonNode? base64) =>
        base64 is null ? "" : Encoding.UTF8.GetString(Convert.FromBase64String(base64.GetValue<string>()));

    public static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
