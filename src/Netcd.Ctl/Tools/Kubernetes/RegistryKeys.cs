using Google.Protobuf;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>The keys of one API server, in the cluster and in any source.</summary>
/// <param name="prefix">The API server's prefix, with a slash at its end.</param>
internal sealed class RegistryKeys(string prefix)
{
    public const string DefaultPrefix = "/registry/";

    /// <summary>Every API server has this key below its prefix, and refuses to delete it.</summary>
    public const string Marker = "namespaces/kube-system";

    /// <summary>The prefix of Kubernetes' API server on OpenShift.</summary>
    public const string PrefixOnOpenShift = "/kubernetes.io/";

    /// <summary>The prefix of OpenShift's API server. An owner reference can point to one of its objects, such as a build.</summary>
    public const string OpenShiftPrefix = $"/{ObjectKey.OpenShift}";

    public string Prefix => prefix;

    /// <summary>Whether it includes the keys below <see cref="OpenShiftPrefix"/>.</summary>
    public bool IsOnOpenShift => prefix == PrefixOnOpenShift;

    /// <summary>Contains all of its keys, and on OpenShift any that lie between the two prefixes.</summary>
    public V3KeyRange Range => V3KeyRange.Prefix(ArgumentBytes.Encode(prefix)) with
    {
        End = V3KeyRange.Prefix(ArgumentBytes.Encode(IsOnOpenShift ? OpenShiftPrefix : prefix)).End,
    };

    /// <summary>Takes a prefix as a user has typed it.</summary>
    /// <exception cref="CommandException">It names objects as in kubectl.</exception>
    public static RegistryKeys Of(byte[] typed)
    {
        var text = ArgumentBytes.Decode(typed);
        return text.Split('/') is [var kind, .. { Length: < 2 }] && !text.EndsWith('/') && ResourceNames.FindBuiltIn(kind) is not null
            ? throw CommandException.Usage(SingleLine.Escape($"the argument is the API server's prefix. For objects, give --only {text}"))
            : new($"/{text.Trim('/')}/".Replace("//", "/", StringComparison.Ordinal));
    }

    public string PathOf(ObjectKey key) => IsOnOpenShift && key.IsOfOpenShift ? $"/{key}" : $"{prefix}{key}";

    public ByteString Encode(ObjectKey key) => ByteString.CopyFrom(ArgumentBytes.Encode(PathOf(key)));

    public ObjectKey? Decode(ReadOnlySpan<byte> key) => ArgumentBytes.Decode(key) switch
    {
        var path when path.StartsWith(prefix, StringComparison.Ordinal) => ObjectKey.Parse(path[prefix.Length..]),
        var path when IsOnOpenShift && path.StartsWith(OpenShiftPrefix, StringComparison.Ordinal) => ObjectKey.Parse(path[1..]),
        _ => null,
    };

    /// <summary>For a pair of a <see cref="Select(Func{ObjectKey, bool})">selection</see>.</summary>
    public StoredObject Decode(KeyValue pair) =>
        new(Decode(pair.Key.Span) ?? throw new ArgumentException("It is no object's key.", nameof(pair)), pair);

    public KeySelection Select(Func<ObjectKey, bool> isWanted) => new(Range, key => Decode(key) is { } decoded && isWanted(decoded));

    public KeySelection Select(IReadOnlyList<ObjectKey> keys) =>
        keys is [var one] ? KeySelection.Of(new V3KeyRange(Encode(one), ByteString.Empty)) : KeySelection.Of(keys.Select(Encode));

    /// <summary>Selects a namespace and its objects, with or without those that change all the time.</summary>
    public KeySelection SelectNamespace(ObjectKey space, bool withEphemeral)
    {
        var all = Select(key => key == space || (key.Namespace == space.Name && (withEphemeral || !key.IsEphemeral)));
        var name = ArgumentBytes.Encode($"/{space.Name}");
        return all with { Filter = key => key.IndexOf(name) >= 0 && all.Contains(key), Seek = Seek }; // The first test allocates nothing.

        // Each resource has the keys of a namespace in one run.
        ByteString Seek(ByteString key)
        {
            if (Decode(key.Span) is not { } other)
            {
                return ByteString.CopyFrom([.. key.Span, 0]);
            }

            var start = Encode(other.Resource == space.Resource ? space : new(other.Resource, space.Name, Name: ""));
            return KeySelection.KeyOrder.Compare(key, start) < 0
                ? start
                : V3KeyRange.Prefix(Encode(new(other.Resource, Namespace: "", Name: ""))).End;
        }
    }

    /// <summary>Returns the resource definitions that any of the sources has.</summary>
    public async Task<List<StoredObject>> ReadDefinitionsAsync(IAsyncEnumerable<PastSource> sources)
    {
        var keys = Select(static _ => true) with { Range = V3KeyRange.Prefix(Encode(new(ObjectKey.Definitions, Namespace: "", Name: ""))) };
        return await sources.SelectMany(async (PastSource source, CancellationToken _) => await ReadAsync(source, keys))
            .DistinctBy(static definition => definition.Key).ToListAsync();
    }

    public async Task<IEnumerable<StoredObject>> ReadAsync(PastSource source, KeySelection keys) =>
        (await source.ReadAsync(keys)).Select(Decode);
}
