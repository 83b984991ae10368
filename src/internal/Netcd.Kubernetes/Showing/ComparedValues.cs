using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Showing;

/// <summary>Two values of a key, prepared for a diff: without <c>managedFields</c>, and with the values of a Secret masked.</summary>
public sealed record ComparedValues(ComparedValues.Side Before, ComparedValues.Side After)
{
    /// <summary>An absent value is an empty one. The key, if it is known, tells a Secret whose value is damaged.</summary>
    public static ComparedValues Of(ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after, bool showsSecrets, string key = "")
    {
        var (oldValue, value) = (new EncodedValue(before), new EncodedValue(after));
        var (old, now) = (Read(key, oldValue, showsSecrets), Read(key, value, showsSecrets));
        if (!oldValue.Content.Span.SequenceEqual(value.Content.Span))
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
            SecretMask.Apply(key, old.Decoded, now.Decoded);
        }

        return new(old, now);
    }

    private static Side Read(string key, EncodedValue value, bool showsSecrets)
    {
        var decoded = value.Decode(out var problem);
        if (!showsSecrets && decoded is null && SecretMask.IsDamagedSecret(key, value.Content))
        {
            problem ??= "damaged: no valid Secret";
        }

        return new(decoded, problem is null ? null : $"{problem}, {value.Content.Length} bytes");
    }

    /// <summary>A value that has neither is no Kubernetes object.</summary>
    /// <param name="Decoded">The object.</param>
    /// <param name="Problem">Describes an object that cannot be shown.</param>
    public sealed record Side(KubernetesObject? Decoded, string? Problem)
    {
        /// <summary>A comment that follows the object.</summary>
        public string Note { get; init; } = "";

        /// <summary>Returns the lines to compare; null if the value is no Kubernetes object.</summary>
        public string? ToText() => Decoded switch
        {
            null => Problem is null ? null : $"# {Problem}\n",
            { Release: { } release } =>
                $"{KubectlYaml.Write(HelmRelease.Abridge(Decoded.Tree))}# The Helm release, unpacked:\n{KubectlYaml.Write(release)}{Note}",
            _ => KubectlYaml.Write(Decoded.Tree) + Note,
        };
    }
}
