using System.Buffers;
using System.Text;
using System.Text.Json;
using Netcd.GoText;

namespace Netcd.Ctl.Printing;

/// <summary>Formats events as etcdctl's JSON, whose fields and field order differ from the API's.</summary>
internal static class EtcdctlEventJson
{
    private const int DepthMax = 4096;

    /// <summary>Converts the API's JSON for an event, so that times and numbers keep their exact text.</summary>
    public static string Write(ReadOnlyMemory<byte> response)
    {
        using var document = JsonDocument.Parse(response, new JsonDocumentOptions { MaxDepth = DepthMax });
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);
        json.Raw("{\"action\":"u8);
        json.Text(document.RootElement.GetProperty("action").GetString() ?? "");
        json.Raw(",\"node\":"u8);
        WriteNode(ref json, ChildOf(document.RootElement, "node"));
        json.Raw(",\"prevNode\":"u8);
        WriteNode(ref json, ChildOf(document.RootElement, "prevNode"));
        json.Raw("}"u8);
        json.Flush();
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }

    private static JsonElement ChildOf(JsonElement element, string name) =>
        element.TryGetProperty(name, out var child) ? child : default;

    private static void WriteNode(ref GoJsonWriter json, JsonElement node)
    {
        if (node.ValueKind != JsonValueKind.Object)
        {
            json.Raw("null"u8);
            return;
        }

        json.Raw("{\"key\":"u8);
        json.Text(node.TryGetProperty("key", out var key) ? key.GetString() ?? "" : "");
        if (node.TryGetProperty("dir", out var directory) && directory.GetBoolean())
        {
            json.Raw(",\"dir\":true"u8);
        }

        json.Raw(",\"value\":"u8);
        json.Text(node.TryGetProperty("value", out var value) ? value.GetString() ?? "" : "");
        json.Raw(",\"nodes\":"u8);
        WriteNodes(ref json, node);
        CopyField(ref json, node, "createdIndex", ",\"createdIndex\":"u8, missing: "0"u8);
        CopyField(ref json, node, "modifiedIndex", ",\"modifiedIndex\":"u8, missing: "0"u8);
        CopyField(ref json, node, "expiration", ",\"expiration\":"u8, missing: default);
        CopyField(ref json, node, "ttl", ",\"ttl\":"u8, missing: default);
        json.Raw("}"u8);
    }

    private static void WriteNodes(ref GoJsonWriter json, JsonElement node)
    {
        if (!node.TryGetProperty("nodes", out var nodes) || nodes.ValueKind != JsonValueKind.Array)
        {
            json.Raw("null"u8);
            return;
        }

        var separator = "["u8;
        foreach (var child in nodes.EnumerateArray())
        {
            json.Raw(separator);
            separator = ","u8;
            WriteNode(ref json, child);
        }

        json.Raw(separator.SequenceEqual("["u8) ? "[]"u8 : "]"u8);
    }

    private static void CopyField(
        ref GoJsonWriter json, JsonElement node, string name, ReadOnlySpan<byte> field, ReadOnlySpan<byte> missing)
    {
        if (node.TryGetProperty(name, out var value))
        {
            json.Raw(field);
            json.Raw(Encoding.UTF8.GetBytes(value.GetRawText()));
        }
        else if (!missing.IsEmpty)
        {
            json.Raw(field);
            json.Raw(missing);
        }
    }
}
