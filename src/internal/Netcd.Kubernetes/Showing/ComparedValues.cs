using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Showing;

/// <summary>Two values of a key, prepared for a diff: without <c>managedFields</c>, and with the values of a Secret masked.</summary>
public sealed record ComparedValues(ComparedValues.Side Before, ComparedValues.Side After)
{
    private const string Mask = "***";

    private static readonly string[] PublicFields = ["apiVersion", "kind", "metadata", "type", "immutable"];

    /// <summary>An absent value is an empty one. The key, if it is known, tells a Secret whose value is damaged.</summary>
    public static ComparedValues Of(ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after, bool showsSecrets, string key = "")
    {
        var isSecret = !showsSecrets && key.Split('/') is [_, .., "secrets", _, _];
        var (old, now) = (Read(before, isSecret), Read(after, isSecret));
        if (!before.Span.SequenceEqual(after.Span))
        {
            if (old.Problem is not null && old.Problem == now.Problem)
            {
                return new(old with { Problem = $"{old.Problem} (before)" }, now with { Problem = $"{now.Problem} (after)" });
            }

            if (old.Decoded is not null && JsonNode.DeepEquals(old.Decoded.Tree, now.Decoded?.Tree))
            {
                now = now with { Note = "# stored in other bytes, which read the same\n" };
            }
        }

        old.Decoded?.Metadata?.Remove("managedFields");
        now.Decoded?.Metadata?.Remove("managedFields");
        if (!showsSecrets)
        {
            MaskSecrets(SecretsOf(old.Decoded, isSecret), SecretsOf(now.Decoded, isSecret));
        }

        return new(old, now);
    }

    private static Side Read(ReadOnlyMemory<byte> value, bool hasKeyOfSecret)
    {
        var decoded = new EncodedValue(value).Decode(out var problem);
        if (hasKeyOfSecret && decoded is null && (value.Span.IndexOf("Secret"u8) >= 0 || value.Span.IndexOf("apiVersion"u8) >= 0))
        {
            problem ??= "damaged: no valid Secret";
        }

        return new(decoded, problem is null ? null : $"{problem}, {value.Length} bytes");
    }

    /// <summary>Finds the fields that are secret, by their paths. <c>kubectl apply</c> copies the values into an annotation.</summary>
    private static Dictionary<(string Part, string Name), JsonObject> SecretsOf(KubernetesObject? secret, bool hasKeyOfSecret)
    {
        var parents = new Dictionary<(string, string), JsonObject>();
        if (secret is null || !(hasKeyOfSecret || secret.Is("v1", "Secret")))
        {
            return parents;
        }

        foreach (var (name, value) in secret.Tree.Where(static field => !PublicFields.Contains(field.Key)))
        {
            if (value is JsonObject map)
            {
                map.Select(static entry => entry.Key).ToList().ForEach(key => parents[(name, key)] = map);
            }
            else
            {
                parents[("", name)] = secret.Tree;
            }
        }

        if (secret.Metadata?["annotations"] is JsonObject annotations && annotations.ContainsKey(KubernetesObject.LastApplied))
        {
            parents[("metadata", KubernetesObject.LastApplied)] = annotations;
        }

        return parents;
    }

    /// <summary>As in <c>kubectl diff</c>, a value that has changed gets a different mask on each side.</summary>
    private static void MaskSecrets(
        Dictionary<(string Part, string Name), JsonObject> before, Dictionary<(string Part, string Name), JsonObject> after)
    {
        var changed = before.Keys
            .Where(path => after.TryGetValue(path, out var now) && !JsonNode.DeepEquals(before[path][path.Name], now[path.Name]))
            .ToHashSet();
        foreach (var (side, secrets) in new[] { ("before", before), ("after", after) })
        {
            foreach (var (path, parent) in secrets)
            {
                parent[path.Name] = changed.Contains(path) ? $"{Mask} ({side})" : Mask;
            }
        }
    }

    /// <summary>A value that has neither is no Kubernetes object.</summary>
    /// <param name="Decoded">The object.</param>
    /// <param name="Problem">Describes an object that cannot be shown.</param>
    public sealed record Side(KubernetesObject? Decoded, string? Problem)
    {
        /// <summary>A comment that follows the object.</summary>
        public string Note { get; init; } = "";

        /// <summary>Returns the lines to compare; null if the value is no Kubernetes object.</summary>
        public string? ToText() =>
            Decoded is not null ? KubectlYaml.Write(Decoded.Tree) + Note : Problem is null ? null : $"# {Problem}\n";
    }
}
