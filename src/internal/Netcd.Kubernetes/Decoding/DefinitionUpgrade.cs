using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Decoding;

/// <summary>The API server stores a resource definition as <c>v1beta1</c>, which is smaller, and serves it only as <c>v1</c>.</summary>
internal static class DefinitionUpgrade
{
    private const int VersionFieldDepth = 4;

    /// <summary>What <c>v1beta1</c> has once if it is the same in all versions, and the name of that in a version.</summary>
    private static readonly (string Shared, string Own)[] PerVersion =
    [
        ("validation", "schema"), ("subresources", "subresources"), ("additionalPrinterColumns", "additionalPrinterColumns"),
        ("selectableFields", "selectableFields"),
    ];

    /// <summary>Changes a definition, and returns any other object as it is.</summary>
    public static JsonObject Apply(JsonObject tree, DecodeBudget budget)
    {
        if (tree.TextOf("apiVersion") != "apiextensions.k8s.io/v1beta1"
            || tree["spec"] is not JsonObject spec || spec["versions"] is not JsonArray versions)
        {
            return tree;
        }

        tree["apiVersion"] = "apiextensions.k8s.io/v1";
        spec.Remove("version");
        if (spec["preserveUnknownFields"]?.GetValueKind() == JsonValueKind.False)
        {
            spec.Remove("preserveUnknownFields");
        }

        foreach (var (shared, own) in PerVersion)
        {
            if (Take(spec, shared) is { } value)
            {
                var json = Encoding.UTF8.GetBytes(value.ToJsonString());
                foreach (var version in versions.OfType<JsonObject>())
                {
                    version[own] = JsonDecoder.Decode(json, budget, VersionFieldDepth);
                }
            }
        }

        foreach (var column in versions.OfType<JsonObject>().SelectMany(static one => one["additionalPrinterColumns"] as JsonArray ?? []))
        {
            if (column is JsonObject fields && Take(fields, "JSONPath") is { } path)
            {
                fields["jsonPath"] = path;
            }
        }

        if (spec["conversion"] is JsonObject conversion && Take(conversion, "webhookClientConfig") is { } client)
        {
            conversion["webhook"] =
                new JsonObject { ["clientConfig"] = client, ["conversionReviewVersions"] = Take(conversion, "conversionReviewVersions") };
        }

        return tree;
    }

    private static JsonNode? Take(JsonObject parent, string name)
    {
        var value = parent[name];
        parent.Remove(name);
        return value;
    }
}
