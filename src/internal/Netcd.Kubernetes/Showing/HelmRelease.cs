using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Kubernetes.Decoding;
using Netcd.Kubernetes.Nodes;

namespace Netcd.Kubernetes.Showing;

/// <summary>The release that Helm keeps in a Secret or a ConfigMap: JSON, compressed with gzip, in Base64.</summary>
internal static class HelmRelease
{
    public const string Values = "values";
    public const string Manifest = "manifest";

    private const string Field = "release";

    /// <summary>A release also has all files of its chart, which are not decoded.</summary>
    private const int JsonBytesMax = 24 * 1024 * 1024;

    public static bool IsIn(KubernetesObject one) => one.Is("v1", "Secret")
        ? one.Tree.TextOf("type") == "helm.sh/release.v1"
        : one.Is("v1", "ConfigMap") && one.Name.StartsWith("sh.helm.release.v1.", StringComparison.Ordinal);

    /// <summary>Returns the chart, the values that the user gave, and the manifest; or why they cannot be shown.</summary>
    public static JsonObject Unpack(KubernetesObject one)
    {
        try
        {
            var text = (one.Tree["data"] as JsonObject).TextOf(Field);
            var packed = Convert.FromBase64String(one.Kind == "Secret" ? Encoding.ASCII.GetString(Convert.FromBase64String(text)) : text);
            return Read(packed is [0x1f, 0x8b, ..] ? Inflate(packed) : packed);
        }
        catch (DecodeLimitException limit)
        {
            return new() { ["problem"] = limit.Message };
        }
        catch (Exception damage) when (damage is FormatException or InvalidDataException or JsonException or InvalidOperationException)
        {
            return new() { ["problem"] = "damaged" }; // The message may quote the release.
        }
    }

    /// <summary>Replaces the packed release by its digest, so that a diff has no long line, and still shows any difference.</summary>
    public static JsonObject Abridge(JsonObject tree)
    {
        var copy = tree.DeepClone().AsObject();
        if (copy["data"] is JsonObject data && data.TextOf(Field) is [not '*', ..] packed) // A mask stays.
        {
            data[Field] = $"sha256:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(packed)))}";
        }

        return copy;
    }

    private static ReadOnlyMemory<byte> Inflate(byte[] packed)
    {
        using var stream = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress);
        using var plain = new MemoryStream();
        var chunk = new byte[64 * 1024];
        while (stream.Read(chunk) is > 0 and var count)
        {
            plain.Write(plain.Length + count <= JsonBytesMax ? chunk : throw new DecodeLimitException(DecodeBudget.TooLarge), 0, count);
        }

        return plain.GetBuffer().AsMemory(0, (int)plain.Length);
    }

    private static JsonObject Read(ReadOnlyMemory<byte> json)
    {
        var (release, budget) = (new JsonTextNode(json), new DecodeBudget());
        var chart = release["chart"]?["metadata"] ?? throw new JsonException("It is no release.");
        return new()
        {
            ["chart"] = budget.AddText($"{chart["name"]?.Text}-{chart["version"]?.Text}", depth: 1),
            [Values] = release["config"] is { } values ? JsonDecoder.Decode(values.Encoded, budget, depth: 1) : new JsonObject(),
            [Manifest] = budget.AddText(release[Manifest]?.Text ?? "", depth: 1),
        };
    }
}
