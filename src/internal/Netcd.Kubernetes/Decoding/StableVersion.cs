using System.Text.Json.Nodes;
using Netcd.Kubernetes.Schema;

namespace Netcd.Kubernetes.Decoding;

/// <summary>The release that makes a kind stable still stores its beta version, for a rollback, but no longer serves that.</summary>
internal static class StableVersion
{
    /// <summary>Gives an object the stable version in which a client has written it, if that has all of its fields.</summary>
    public static void Apply(JsonObject tree, ApiType stored)
    {
        var version = tree.TextOf("apiVersion");
        if (version.IndexOf("beta", version.LastIndexOf('/') + 1, StringComparison.Ordinal) is > 0 and var end
            && (tree["metadata"] as JsonObject)?["managedFields"] is JsonArray managers
            && managers.Any(manager => (manager as JsonObject).TextOf("apiVersion") == version[..end])
            && ApiType.Find($"{version[..end]}.{tree.TextOf("kind")}") is { } stable && Fits(stored, stable))
        {
            tree["apiVersion"] = version[..end];
        }
    }

    private static bool Fits(ApiType type, ApiType other) => type == other || type.Fields.All(field =>
        other.FindField(field.Name) is { } same && same.Shape == field.Shape
        && (ApiType.Find(field.Type) is { } part ? ApiType.Find(same.Type) is { } its && Fits(part, its) : same.Type == field.Type));
}
