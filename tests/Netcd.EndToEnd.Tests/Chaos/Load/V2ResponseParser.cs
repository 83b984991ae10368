using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.TestKit.Histories;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos.Load;

/// <summary>Parses responses of the v2 keys API for the history checkers.</summary>
internal static class V2ResponseParser
{
    private const int KeyNotFound = 100;
    private const int CompareFailed = 101;
    private const int KeyExists = 105;

    private const string NotEqualSeparator = " != ";

    /// <summary>Returns the outcome of an operation. After a server error it is unknown.</summary>
    public static Outcome OutcomeOf(Operation operation, RawResponse response)
    {
        if (Parse(response.Body) is not { } json)
        {
            return Outcome.Unknown;
        }

        if (response.Status is 200 or 201)
        {
            return Success(operation, response, json);
        }

        var error = new Outcome { Kind = OutcomeKind.Unknown, StoreIndex = json["index"]?.GetValue<ulong>() ?? 0 };
        return json["errorCode"]?.GetValue<int>() switch
        {
            KeyNotFound => error with { Kind = OutcomeKind.NotFound, Before = KeyState.Absent },
            KeyExists => error with { Kind = OutcomeKind.AlreadyExists },
            CompareFailed => error with { Kind = OutcomeKind.CompareFailed, Before = ParseActualState(operation, $"{json["cause"]}") },
            _ => Outcome.Unknown,
        };
    }

    /// <summary>Returns the keys in a directory listing.</summary>
    public static IReadOnlyDictionary<string, KeyState> KeysOf(string latin1Json) =>
        (Parse(latin1Json)?["node"]?["nodes"]?.AsArray() ?? []).ToDictionary(node => $"{node?["key"]}", StateOf, StringComparer.Ordinal);

    private static Outcome Success(Operation operation, RawResponse response, JsonNode json)
    {
        if (operation.Kind == OperationKind.Get)
        {
            return new Outcome { Kind = OutcomeKind.Done, Before = StateOf(json["node"]), StoreIndex = response.EtcdIndex };
        }

        // Status 201 means that the key did not exist before.
        var before = json["prevNode"] is { } previous ? StateOf(previous) : response.Status == 201 ? KeyState.Absent : (KeyState?)null;
        return Outcome.Written(StateOf(json["node"]).ModifiedIndex) with { Before = before };
    }

    private static KeyState StateOf(JsonNode? node) => node?["modifiedIndex"] is { } index
        ? new KeyState(IsPresent: true, node["value"]?.GetValue<string>(), index.GetValue<ulong>())
        : throw new FormatException($"Not a key: {node?.ToJsonString()}");

    // The cause has the form "[expected != actual]".
    private static KeyState ParseActualState(Operation operation, string cause)
    {
        var found = cause[(cause.IndexOf(NotEqualSeparator, StringComparison.Ordinal) + NotEqualSeparator.Length)..].TrimEnd(']');
        return operation.PreviousValue is null
            ? new KeyState(IsPresent: true, Value: null, ulong.Parse(found, CultureInfo.InvariantCulture))
            : new KeyState(IsPresent: true, found, ModifiedIndex: 0);
    }

    private static JsonNode? Parse(string latin1Json)
    {
        try
        {
            return JsonNode.Parse(Encoding.Latin1.GetBytes(latin1Json));
        }
        catch (JsonException)
        {
            return null; // The server's error was not JSON.
        }
    }
}
