using System.Text.Json;

namespace Netcd.Client.Connections;

/// <summary>An error response body, in either of etcd's two formats.</summary>
internal readonly record struct ErrorJson(NetcdErrorCode Code, string Message, string Cause, ulong Index)
{
    /// <summary>Parses an error body. If it is not such JSON, its first line becomes the message.</summary>
    public static ErrorJson Read(byte[] body)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            var root = json.RootElement;
            return new ErrorJson(
                (NetcdErrorCode)(root.TryGetProperty("errorCode", out var code) ? code.GetInt32() : 0),
                Text(root, "message"),
                Text(root, "cause"),
                root.TryGetProperty("index", out var index) ? index.GetUInt64() : 0);
        }
        catch (Exception other) when (other is JsonException or InvalidOperationException or FormatException)
        {
            var text = System.Text.Encoding.UTF8.GetString(body.AsSpan(0, Math.Min(body.Length, 200)));
            return new ErrorJson(NetcdErrorCode.None, text.Split('\n')[0].Trim(), Cause: "", Index: 0);
        }
    }

    private static string Text(JsonElement root, string name) =>
        root.TryGetProperty(name, out var text) ? text.GetString() ?? "" : "";
}
