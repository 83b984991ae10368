using System.Text;
using Google.Protobuf;
using Netcd.Client.V3.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Undo.Kubernetes;
using Netcd.Ctl.Tools.Undo.Kubernetes.Objects;
using Netcd.Ctl.Tools.Undo.Sources;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tools.Past;

/// <summary>The keys that a command reads: a range, or the objects that <c>--namespace</c> and <c>--only</c> name.</summary>
/// <param name="Selection">The keys.</param>
/// <param name="Registry">The API server's keys; null without <c>--namespace</c>.</param>
internal sealed record PastKeys(KeySelection Selection, RegistryKeys? Registry)
{
    /// <param name="call">The invocation.</param>
    /// <param name="range">The keys without <c>--namespace</c>. With it, the range starts at the API server's prefix.</param>
    /// <param name="source">Has the resource definitions, which tell the short names of their kinds. Null to do without.</param>
    public static async Task<PastKeys> OfAsync(Invocation call, V3KeyRange range, UndoSource? source)
    {
        if (NamespaceFlags.NamespaceOf(call) is not { } space)
        {
            return call.Flags.IsGiven("only")
                ? throw ArchiveFlags.Error("--only needs --namespace")
                : new(KeySelection.Of(range), Registry: null);
        }

        var registry = RegistryKeys.Of(range.Key.ToByteArray());
        var definitions = KeySelection.Of(V3KeyRange.Prefix(registry.Encode(new(ObjectKey.Definitions, Namespace: "", Name: ""))));
        var only = await NamespaceFlags.ResolveOnlyAsync(call, space, async () => source is null ? []
            : [.. await registry.ReadAsync(source, definitions with { Filter = key => registry.Decode(key) is not null })]);
        return new(only is [] ? registry.SelectNamespace(space) : KeySelection.Of(only.Select(registry.Encode)), registry);
    }

    /// <summary>Returns a name such as <c>deployments/web in shop</c>, or else the key. It has no control characters.</summary>
    public static string NameOf(ByteString key, ObjectKey? found) => SingleLine.Escape(
        found is not { } one ? ArgumentBytes.Decode(key.Span)
        : one.Namespace == "" ? one.KindAndName
        : $"{one.KindAndName} in {one.Namespace}");

    /// <summary>Finds out which object a key has. Without <c>--namespace</c>, the API server's prefix is the shortest that fits.</summary>
    /// <param name="key">The key of an object.</param>
    /// <param name="decoded">Null if the object is not readable.</param>
    public ObjectKey? Identify(ByteString key, KubernetesObject? decoded)
    {
        if (Registry is not null)
        {
            return Registry.Decode(key.Span);
        }

        var path = Encoding.UTF8.GetString(key.Span);
        return Enumerable.Range(0, path.Length).Where(end => end > 0 && path[end] == '/').Select(end => ObjectKey.Parse(path[(end + 1)..]))
            .FirstOrDefault(one => one is { } found
                && (decoded is null || (found.Namespace == decoded.Namespace && found.Name == decoded.Name)));
    }
}
