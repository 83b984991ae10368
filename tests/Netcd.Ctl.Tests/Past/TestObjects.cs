using System.Formats.Cbor;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Ctl.Tests.Undo.Kubernetes;

namespace Netcd.Ctl.Tests.Past;

/// <summary>Values as an API server stores them.</summary>
internal static class TestObjects
{
    public static byte[] Deployment(string name, string image, string manager = "helm", string space = "prod") => new Manifest(
        (1, "metadata", Metadata(name, space, manager)),
        (2, "spec", new Manifest((1, "replicas", 2), (3, "template", new Manifest(
            (2, "spec", new Manifest((2, "containers[]", new Manifest((1, "name", "app"), (2, "image", image))))))))),
        (3, "status", new Manifest((2, "replicas", 2)))).Encode("deployments", isJson: false);

    public static byte[] Secret(string name, string password) => new Manifest(
        (1, "metadata", Metadata(name, "prod", "helm")), (2, "data", Entry("password", password)), (2, "data", Entry("user", "admin")))
        .Encode("secrets", isJson: false);

    public static Manifest Entry(string key, object value) => new((1, "key", key), (2, "value", value));

    /// <summary>Kubernetes writes text as byte strings.</summary>
    public static byte[] Cbor(string json)
    {
        var writer = new CborWriter(CborConformanceMode.Lax);
        writer.WriteTag(CborTag.SelfDescribeCbor);
        Write(writer, JsonNode.Parse(json));
        return writer.Encode();
    }

    private static Manifest Metadata(string name, string space, string manager) =>
        new((1, "name", name), (3, "namespace", space), (5, "uid", name), (17, "managedFields[]", new Manifest((1, "manager", manager))));

    private static void Write(CborWriter writer, JsonNode? node)
    {
        switch (node?.GetValueKind())
        {
            case JsonValueKind.Object:
                writer.WriteStartMap(node.AsObject().Count);
                foreach (var (name, value) in node.AsObject())
                {
                    Write(writer, name);
                    Write(writer, value);
                }

                writer.WriteEndMap();
                break;
            case JsonValueKind.Array:
                writer.WriteStartArray(node.AsArray().Count);
                node.AsArray().ToList().ForEach(item => Write(writer, item));
                writer.WriteEndArray();
                break;
            case JsonValueKind.String:
                writer.WriteByteString(Encoding.UTF8.GetBytes(node.GetValue<string>()));
                break;
            case JsonValueKind.Number when node.AsValue().TryGetValue(out long whole):
                writer.WriteInt64(whole);
                break;
            case JsonValueKind.Number:
                writer.WriteDouble(node.GetValue<double>());
                break;
            case JsonValueKind.True or JsonValueKind.False:
                writer.WriteBoolean(node.GetValue<bool>());
                break;
            default:
                writer.WriteNull();
                break;
        }
    }
}
