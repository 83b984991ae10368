using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Subtrees;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Past;

/// <summary>The v2 keys of a point in time, which only a continuous backup has.</summary>
internal static class PastV2Keys
{
    /// <summary>Reads a key or a directory as a listing of the cluster would have returned it.</summary>
    /// <param name="source">Is at the point in time.</param>
    /// <param name="top">The key or directory.</param>
    /// <param name="time">The time that was asked for, if any. A key gets the TTL that it had left then.</param>
    /// <param name="withHidden">Whether to add the hidden keys, which a listing omits.</param>
    public static IReadOnlyList<SubtreeEntry> List(PastSource source, string top, DateTimeOffset? time, bool withHidden)
    {
        var nowNs = (time ?? source.Point.Time).GetValueOrDefault().ToUnixTimeMilliseconds() * 1_000_000;
        var entries = new List<SubtreeEntry>();
        var pending = new Stack<(string Path, StoreNode Node)>(source.ReadV2(ArgumentBytes.Encode(top)) is { } root ? [("", root)] : []);
        while (pending.TryPop(out var next))
        {
            var (path, node) = next;
            var children = node.Children.Where(child => withHidden || child.Path.Name is not [(byte)'_', ..]).ToList();
            children.ForEach(child => pending.Push(($"{path}/{ArgumentBytes.Decode(child.Path.Name)}".TrimStart('/'), child)));
            if (children is [] || node.ExpirationNs != 0)
            {
                entries.Add(new(
                    path, node.IsDirectory ? null : ArgumentBytes.Decode(node.Value),
                    node.ExpirationNs == 0 ? null : Math.Max(1, (node.ExpirationNs - nowNs) / 1_000_000_000)));
            }
        }

        return [.. entries.OrderBy(static entry => entry.Path, StringComparer.Ordinal)];
    }

    /// <summary>Compares two listings. A TTL counts as a lease, and the name of a directory ends with a slash.</summary>
    public static List<KeyDifference> Compare(string top, IReadOnlyList<SubtreeEntry> before, IReadOnlyList<SubtreeEntry> after)
    {
        var directories = before.Concat(after).Where(static entry => entry.IsDirectory).Select(KeyOf).ToHashSet();
        return KeyDifference.Between(PairsOf(before), PairsOf(after));

        // A listing has a permanent directory only while it is empty, so one that the other side lists may be implied here.
        IEnumerable<KeyValue> PairsOf(IReadOnlyList<SubtreeEntry> entries) => entries
            .Select(entry => PairOf(KeyOf(entry), entry.Value, entry.TimeToLive))
            .Concat(entries.SelectMany(entry => V2Paths.ParentsOf(KeyOf(entry)).Append("")).Select(static path => $"{path}/")
                .Where(directories.Contains).Select(static path => PairOf(path, value: null, ttl: null)))
            .DistinctBy(static pair => pair.Key);

        string KeyOf(SubtreeEntry entry) => $"{top.TrimEnd('/')}/{entry.Path}".TrimEnd('/') + (entry.IsDirectory ? "/" : "");

        static KeyValue PairOf(string key, string? value, long? ttl) => new()
        {
            Key = ByteString.CopyFrom(ArgumentBytes.Encode(key)),
            Value = ByteString.CopyFrom(ArgumentBytes.Encode(value ?? "")),
            Lease = ttl ?? 0,
        };
    }
}
