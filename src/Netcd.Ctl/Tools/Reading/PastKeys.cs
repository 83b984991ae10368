using System.Text;
using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>The keys that a command reads: a range, or the objects that its flags name. A <see cref="KeyRequest"/> makes it.</summary>
/// <param name="Selection">The keys. Their labels are still to be checked.</param>
/// <param name="Objects">Null unless a flag names objects.</param>
/// <param name="Decryptor">For the values that are shown.</param>
internal sealed record PastKeys(KeySelection Selection, ObjectSelection? Objects, Decryptor Decryptor)
{
    public RegistryKeys? Registry => Objects?.Registry;

    public string NameAdvice => Registry is null
        ? "Check the name and the point in time. For v2 keys, give --backup-url and --api 2"
        : "Check the prefix and the names, and give a custom resource as in widgets.example.com/NAME";

    /// <summary>The argument. It names a key only if it is the whole key.</summary>
    public ByteString Argument { get; init; } = ByteString.Empty;

    /// <summary>Whether the user has named this very key, and not only a prefix, a kind or a namespace that has it.</summary>
    public bool Names(ByteString key) =>
        Objects is null ? key == Argument : Objects.Only.Any(one => one.Key is { } named && Objects.Registry.Encode(named) == key);

    /// <inheritdoc cref="ObjectSelection.MatchesLabels"/>
    public bool MatchesLabels(KeyValue? pair) => Objects?.MatchesLabels(pair) ?? pair is not null;

    /// <summary>Reads the keys that have the labels, and only as many values as that takes.</summary>
    public async Task<List<KeyValue>> ReadAsync(PastSource source, bool needsValues)
    {
        var keys = needsValues || Objects?.Selector is not null ? Selection : Selection.WithoutValues();
        return [.. (await source.ReadAsync(keys)).Where(MatchesLabels)];
    }

    /// <summary>Whether a value is that of a Secret which the user has not asked to see.</summary>
    public bool Hides(Invocation call, KeyValue pair) => !call.Flags.Switch(PastFlags.ShowSecrets.Name) && !Names(pair.Key)
        && SecretMask.IsNeeded(pair.Key.ToStringUtf8(), pair.Value.Memory);

    /// <summary>Names what was asked for in vain. Returns null if all has been found.</summary>
    public string? FindAbsent(IEnumerable<ByteString> found) => Objects is null
        ? found.Any() ? null : "such v3 key"
        : Objects.FindAbsent([.. found.Select(key => Objects.Registry.Decode(key.Span)).OfType<ObjectKey>()]);

    /// <summary>Returns a name such as <c>deployments/web in shop</c>, or else the key. It has no control characters.</summary>
    public static string NameOf(ByteString key, ObjectKey? found) => SingleLine.Escape(found?.FullName ?? ArgumentBytes.Decode(key.Span));

    /// <summary>Finds out which object a key has. Unless it is known, the API server's prefix is the shortest that fits.</summary>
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
