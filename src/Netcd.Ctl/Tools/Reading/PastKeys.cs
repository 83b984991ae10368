using System.Text;
using Google.Protobuf;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>The keys that a command reads: a range, or the objects that <c>--namespace</c> and <c>--only</c> name.</summary>
/// <param name="Selection">The keys.</param>
/// <param name="Registry">The API server's keys; null without <c>--namespace</c>.</param>
internal sealed record PastKeys(KeySelection Selection, RegistryKeys? Registry)
{
    public string NameAdvice => Registry is null
        ? "Check the name and the point in time. For v2 keys, give --backup-url and --api 2"
        : "Check the prefix and the names, and give a custom resource as in widgets.example.com/NAME";

    private string Namespace { get; init; } = "";

    private List<ObjectKey> Only { get; init; } = [];

    /// <summary>The argument. It names a key only if it is the whole key.</summary>
    public ByteString Argument { get; init; } = ByteString.Empty;

    /// <param name="call">The invocation.</param>
    /// <param name="range">The keys without <c>--namespace</c>. With it, the range starts at the API server's prefix.</param>
    /// <param name="sources">Have the resource definitions, which tell the short names of their kinds.</param>
    public static Task<PastKeys> OfAsync(Invocation call, V3KeyRange range, params PastSource[] sources) =>
        OfAsync(call, range, registry => ReadDefinitionsAsync(registry, sources));

    /// <summary>The same with a function that reads the definitions. It is called only for a kind that is not built in.</summary>
    public static async Task<PastKeys> OfAsync(Invocation call, V3KeyRange range, Func<RegistryKeys, Task<List<StoredObject>>> definitions)
    {
        if (NamespaceFlags.NamespaceOf(call) is not { } space)
        {
            return new(KeySelection.Of(range), Registry: null) { Argument = range.Key };
        }

        var registry = RegistryKeys.Of(range.Key.ToByteArray());
        Task<List<StoredObject>>? read = null;
        var only = await NamespaceFlags.ResolveOnlyAsync(call, registry, space, () => read ??= definitions(registry));
        var selection = only is [] ? registry.SelectNamespace(space) : KeySelection.Of(only.Select(registry.Encode));
        return new(selection, registry) { Namespace = space.Name, Only = only };
    }

    public static async Task<List<StoredObject>> ReadDefinitionsAsync(RegistryKeys registry, params PastSource[] sources)
    {
        var keys = KeySelection.Of(V3KeyRange.Prefix(registry.Encode(new(ObjectKey.Definitions, Namespace: "", Name: ""))));
        var definitions = new List<StoredObject>();
        foreach (var source in sources)
        {
            definitions.AddRange(await registry.ReadAsync(source, keys with { Filter = key => registry.Decode(key) is not null }));
        }

        return [.. definitions.DistinctBy(static definition => definition.Key)];
    }

    /// <summary>Whether the user has named this very key, and not only a prefix or a namespace that has it.</summary>
    public bool Names(ByteString key) => Registry is null ? key == Argument : Only.Exists(one => Registry.Encode(one) == key);

    /// <summary>Whether a value is that of a Secret which the user has not asked to see.</summary>
    public bool Hides(Invocation call, KeyValue pair) => !call.Flags.Switch(PastFlags.ShowSecrets.Name) && !Names(pair.Key)
        && SecretMask.IsNeeded(pair.Key.ToStringUtf8(), pair.Value.Memory);

    /// <summary>Names what was asked for in vain. Returns null if all has been found.</summary>
    public string? FindAbsent(IEnumerable<ByteString> found) =>
        Registry is null || Only is [] ? found.Any() ? null : Registry is null ? "such v3 key" : $"namespace {Namespace}"
        : Only.ExceptBy(found, Registry.Encode).Select(static one => NameOf(ByteString.Empty, one)).ToList() is [_, ..] absent
            ? string.Join(" and no ", absent)
            : null;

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
