using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Showing;

/// <summary>Finds the values of a Secret or a Helm release, and replaces them.</summary>
/// <remarks>A key tells a Secret whose value is damaged; it may be empty.</remarks>
public static class SecretMask
{
    public const string Text = "***";

    private static readonly string[] PublicFields = ["apiVersion", "kind", "metadata", "type", "immutable"];

    /// <summary>Whether the stored bytes would give away the values of a Secret. Those that are encrypted at rest do not.</summary>
    public static bool IsNeeded(string key, ReadOnlyMemory<byte> value)
    {
        var encoded = new EncodedValue(value);
        value = encoded.Content;
        if (encoded.EncryptionKey is not null
            || !(HasKeyOfSecret(key) || value.Span.IndexOf("Secret"u8) >= 0 || value.Span.IndexOf("sh.helm.release"u8) >= 0))
        {
            return false;
        }

        return encoded.Decode(out var problem) is { } decoded
            ? IsSecret(key, decoded)
            : IsDamagedSecret(key, value) || (problem is not null && HasKeyOfSecret(key));
    }

    /// <summary>Changes a Secret, and leaves any other object as it is.</summary>
    public static void Apply(string key, KubernetesObject one) => Apply(key, one, after: null);

    /// <summary>As in <c>kubectl diff</c>, a value that has changed gets a different mask on each side.</summary>
    internal static void Apply(string key, KubernetesObject? before, KubernetesObject? after)
    {
        var (old, now) = (FindValues(key, before), FindValues(key, after));
        var changed = old.Keys
            .Where(path => now.TryGetValue(path, out var parent) && !JsonNode.DeepEquals(old[path][path.Name], parent[path.Name]))
            .ToHashSet();
        foreach (var (side, values) in new[] { ("before", old), ("after", now) })
        {
            foreach (var (path, parent) in values)
            {
                parent[path.Name] = changed.Contains(path) ? $"{Text} ({side})" : Text;
            }
        }
    }

    /// <summary>For a value that is no object. Other programs have keys of that form too.</summary>
    internal static bool IsDamagedSecret(string key, ReadOnlyMemory<byte> value) =>
        HasKeyOfSecret(key) && (value.Span.IndexOf("Secret"u8) >= 0 || value.Span.IndexOf("apiVersion"u8) >= 0);

    private static bool HasKeyOfSecret(string key) => key.Split('/') is [_, .., "secrets", _, _];

    private static bool IsSecret(string key, KubernetesObject one) =>
        HasKeyOfSecret(key) || one.Is("v1", "Secret") || HelmRelease.IsIn(one);

    /// <summary>Returns the parent of each value, by its path. kubectl, kapp and OpenShift all copy values into annotations.</summary>
    private static Dictionary<(string Part, string Name), JsonObject> FindValues(string key, KubernetesObject? secret)
    {
        var parents = new Dictionary<(string, string), JsonObject>();
        if (secret is not null && IsSecret(key, secret))
        {
            secret.Tree.Select(static field => field.Key).Except(PublicFields).ToList().ForEach(name => Add(secret.Tree, name));
            if (secret.Metadata is { } metadata && metadata["annotations"] is not null)
            {
                Add(metadata, "annotations");
            }

            if (secret.Release is { } release && release.ContainsKey(HelmRelease.Manifest))
            {
                Add(release, HelmRelease.Manifest);
                Add(release, HelmRelease.Values);
            }
        }

        return parents;

        void Add(JsonObject parent, string name)
        {
            if (parent[name] is JsonObject map)
            {
                map.Select(static entry => entry.Key).ToList().ForEach(entry => parents[(map.GetPath(), entry)] = map);
            }
            else
            {
                parents[(parent.GetPath(), name)] = parent;
            }
        }
    }
}
