using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tools.Kubernetes.Objects;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>The objects that one API server has in the running cluster.</summary>
/// <param name="client">The cluster.</param>
/// <param name="prefix">The API server's prefix, with a slash at its end.</param>
internal sealed class Registry(NetcdV3Client client, string prefix)
{
    public NetcdV3Client Client => client;

    public string Prefix => prefix;

    /// <summary>Holds if a key still has a revision; 0 if it must not exist.</summary>
    public static Compare HasRevision(ByteString key, long revision) =>
        new() { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = revision };

    public static RequestOp Put(StoredObject value) => new() { RequestPut = new() { Key = value.Pair.Key, Value = value.Pair.Value } };

    public ByteString Encode(ObjectKey key) => ByteString.CopyFrom(ArgumentBytes.Encode($"{prefix}{key}"));

    public ObjectKey? Decode(ReadOnlySpan<byte> key) => ObjectKey.Parse(ArgumentBytes.Decode(key)[prefix.Length..]);

    public async Task<StoredObject?> GetAsync(ObjectKey key) =>
        (await client.Keys.RangeAsync(new() { Key = Encode(key) })).Kvs is [var pair] ? new StoredObject(key, pair) : null;

    /// <summary>Lists a resource in one namespace, or in all if that is empty.</summary>
    public async IAsyncEnumerable<StoredObject> ListAsync(string resource, string space = "")
    {
        var range = V3KeyRange.Prefix(Encode(new(resource, space, Name: "")).ToByteArray());
        await foreach (var page in client.Keys.RangePagesAsync(new() { Key = range.Key, RangeEnd = range.End }))
        {
            foreach (var pair in page.Kvs)
            {
                if (Decode(pair.Key.Span) is { } key)
                {
                    yield return new StoredObject(key, pair);
                }
            }
        }
    }

    /// <summary>Yields those of the keys that exist. It takes one list for each resource of a namespace.</summary>
    public async IAsyncEnumerable<StoredObject> GetAsync(IEnumerable<ObjectKey> keys)
    {
        foreach (var group in keys.GroupBy(static key => (key.Resource, key.Namespace)))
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
        { IsTerminating: true } => throw new CommandException(
            ExitCode.ServerError,
            $"Error:  namespace {key.Name} is terminating, so Kubernetes would delete its objects again. Repeat the command when it is "
                + $"gone. \"kubectl describe namespace {key.Name}\" shows what it waits for."),
        { IsReadable: false } => throw ArchivedNamespace.Unreadable(key),
        var found => found,
    };
}
