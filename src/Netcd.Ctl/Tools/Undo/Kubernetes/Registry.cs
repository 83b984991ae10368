using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>The objects that one API server has in the running cluster.</summary>
/// <param name="client">The cluster.</param>
/// <param name="keys">The API server's keys.</param>
internal sealed class Registry(NetcdV3Client client, RegistryKeys keys)
{
    private const string Marker = RegistryKeys.Marker;

    public NetcdV3Client Client => client;

    public RegistryKeys Keys => keys;

    public string Prefix => keys.Prefix;

    /// <summary>What an undo is about to write, or to delete if it is null. While it checks, a read of one key returns that.</summary>
    public Dictionary<ObjectKey, StoredObject?> Planned { get; } = [];

    /// <summary>Returns the API server that a key or prefix lies below; null if there is none that the user may see.</summary>
    /// <remarks>It looks in the cluster, and then in the source, because the mistake may have deleted the marker too.</remarks>
    public static async Task<Registry?> FindAsync(NetcdV3Client client, PastSource source, string key)
    {
        key = $"{key}/".StartsWith(RegistryKeys.OpenShiftPrefix, StringComparison.Ordinal) ? RegistryKeys.PrefixOnOpenShift : key;
        ByteString[] markers =
        [
            .. from end in Enumerable.Range(start: 0, key.Length).Reverse() // The longest prefix wins.
               where key[end] == '/'
               select ByteString.CopyFrom(ArgumentBytes.Encode(key[..(end + 1)] + Marker)),
        ];
        var found = await PastSource.FindFirstAsync(
                markers, async marker => (await client.Keys.RangeAsync(new() { Key = marker, CountOnly = true })).Count > 0)
            ?? await source.FindFirstAsync(markers);
        return found is null ? null : OfMarker(client, found);
    }

    /// <summary>Returns the API servers whose markers are among some keys.</summary>
    public static List<Registry> ListAmong(NetcdV3Client client, IEnumerable<ByteString> keys)
    {
        var marker = ArgumentBytes.Encode($"/{Marker}");
        return [.. keys.Where(key => key.Span.EndsWith(marker)).Distinct().Select(key => OfMarker(client, key))];
    }

    public static CommandException Terminating(ObjectKey space) => new(
        ExitCode.ServerError,
        $"Error:  namespace {space.Name} is terminating, so Kubernetes would delete its objects again. Restart no workload in it: an "
            + "operator would carry the deletion out. Once its volumes have the policy Retain, you can let it end, and repeat the command. "
            + $"\"kubectl describe namespace {space.Name}\" shows what it waits for.");

    /// <summary>Holds if a key still has a revision; 0 if it must not exist.</summary>
    public static Compare HasRevision(ByteString key, long revision) =>
        new() { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = revision };

    public static RequestOp Put(StoredObject value) => new() { RequestPut = new() { Key = value.Pair.Key, Value = value.Pair.Value } };

    public async Task<StoredObject?> GetAsync(ObjectKey key) => Planned.TryGetValue(key, out var planned) ? planned
        : (await client.Keys.RangeAsync(new() { Key = keys.Encode(key) })).Kvs is [var pair] ? new StoredObject(key, pair)
        : null;

    /// <summary>Lists a resource in one namespace, or in all if that is empty.</summary>
    public async IAsyncEnumerable<StoredObject> ListAsync(string resource, string space)
    {
        var range = V3KeyRange.Prefix(keys.Encode(new(resource, space, Name: "")).ToByteArray());
        await foreach (var page in client.Keys.RangePagesAsync(new() { Key = range.Key, RangeEnd = range.End }))
        {
            foreach (var pair in page.Kvs)
            {
                if (keys.Decode(pair.Key.Span) is { } key)
                {
                    yield return new StoredObject(key, pair);
                }
            }
        }
    }

    /// <summary>Lists the keys below a path, or all if that is empty, without their values.</summary>
    public IAsyncEnumerable<ObjectKey> ListKeysAsync(string path)
    {
        var range = path == "" ? keys.Range : V3KeyRange.Prefix(ArgumentBytes.Encode(Prefix + path));
        return client.Keys.RangePagesAsync(new() { Key = range.Key, RangeEnd = range.End, KeysOnly = true })
            .SelectMany(page => page.Kvs.Select(pair => keys.Decode(pair.Key.Span)).OfType<ObjectKey>());
    }

    /// <summary>Yields those of the keys that exist. It takes one list for each resource of a namespace.</summary>
    public async IAsyncEnumerable<StoredObject> GetAsync(IEnumerable<ObjectKey> objects)
    {
        foreach (var group in objects.GroupBy(static key => (key.Resource, key.Namespace)))
        {
            var wanted = group.ToHashSet();
            var candidates = group.Key.Namespace == ""
                ? wanted.ToAsyncEnumerable().Select(async (key, _, _) => await GetAsync(key)).OfType<StoredObject>()
                : ListAsync(group.Key.Resource, group.Key.Namespace);
            await foreach (var found in candidates.Where(candidate => wanted.Contains(candidate.Key)))
            {
                yield return found;
            }
        }
    }

    /// <summary>Returns the namespace; null if it does not exist.</summary>
    /// <exception cref="CommandException">It is terminating, so its controller would delete what is put back.</exception>
    public async Task<StoredObject?> GetActiveNamespaceAsync(ObjectKey key) => await GetAsync(key) switch
    {
        { IsTerminating: true } => throw Terminating(key),
        { IsReadable: false } => throw ArchivedNamespace.Unreadable(key),
        var found => found,
    };

    private static Registry OfMarker(NetcdV3Client client, ByteString marker) =>
        new(client, new RegistryKeys(ArgumentBytes.Decode(marker.Span[..^Marker.Length])));
}
