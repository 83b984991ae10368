using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;

namespace Netcd.Conformance.V3.Tests.Users;

/// <summary>The first response or the error of a call, in the same form for every transport.</summary>
/// <param name="Response">Null after an error.</param>
/// <param name="Text">The response as JSON without IDs and tokens, or the error's code and message.</param>
internal sealed partial record V3Reply(IMessage? Response, string Text)
{
    private static readonly JsonParser Parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    /// <summary>The status of an HTTP response.</summary>
    public int? HttpStatus { get; init; }

    /// <summary>The error's code and message, also those of a rejected watch. Null after a success.</summary>
    public string? Error => Response switch
    {
        null => Text,
        WatchResponse { Canceled: true } watch => CancelReason().Replace(watch.CancelReason, "$1 "),
        _ => null,
    };

    public static V3Reply Of(IMessage response) => new(response, Mask(JsonFormatter.Default.Format(response)));

    public static V3Reply Of(StatusCode code, string message) => new(Response: null, $"{code} {message}");

    /// <summary>Reads a message of the gateway. The form of its errors depends on the library that etcd was built with.</summary>
    public static V3Reply OfJson(MethodDescriptor method, string json)
    {
        var root = JsonNode.Parse(json)!;
        var error = root["error"] as JsonObject ?? root;
        if ((error["code"] ?? error["grpc_code"]) is { } code)
        {
            return Of((StatusCode)code.GetValue<int>(), $"{error["message"]}");
        }

        var response = (method.IsServerStreaming ? root["result"]! : root).ToJsonString();
        return new V3Reply(Parser.Parse(response, method.OutputType), Mask(response));
    }

    private static string Mask(string json) => Token().Replace(V3Server.WithoutIds(json), "*");

    [GeneratedRegex(@"[A-Za-z]{16}\.[0-9]+")]
    private static partial Regex Token();

    [GeneratedRegex(@"^rpc error: code = (\w+) desc = ")]
    private static partial Regex CancelReason();
}
