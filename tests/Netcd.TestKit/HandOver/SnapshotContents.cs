using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Disk.Reading;
using Netcd.Raft;

namespace Netcd.TestKit.HandOver;

/// <summary>What etcd 3.6 reads of a <c>.snap</c> file.</summary>
/// <param name="Index">The index of its last entry.</param>
/// <param name="ConfState">Raft's configuration: whether each member is a learner.</param>
/// <param name="Members">The same, from the v2 store.</param>
/// <param name="ClusterVersion">The version in the v2 store.</param>
/// <param name="V2Paths">The topmost v2 keys, and the v2 users and roles.</param>
public sealed record SnapshotContents(
    ulong Index,
    ImmutableDictionary<MemberId, bool> ConfState,
    ImmutableDictionary<MemberId, bool> Members,
    Version? ClusterVersion,
    ImmutableList<string> V2Paths)
{
    private const int JsonDepthMax = 4096;

    internal static SnapshotContents Of(StoredSnapshot snapshot)
    {
        byte[] data = [.. snapshot.OpenData().SelectMany(static chunk => chunk.ToArray())];
        var root = JsonNode.Parse(data, documentOptions: new JsonDocumentOptions { MaxDepth = JsonDepthMax })?["Root"];
        var cluster = Child(root, "0");
        var withKeys = Children(root).Where(static top => top.Key is not ("0" or "2")).Concat(Children(Child(root, "2")));
        return new SnapshotContents(
            snapshot.Metadata.Id.Index,
            HandOverFiles.Roles(snapshot.Metadata.Voters, snapshot.Metadata.Learners),
            Children(Child(cluster, "members")).ToImmutableDictionary(
                static member => HandOverFiles.ParseId(member.Key),
                static member => HandOverFiles.IsLearner(ValueOf(Child(member.Value, "raftAttributes")))),
            Child(cluster, "version") is { } version ? HandOverFiles.ParseVersion(ValueOf(version)) : null,
            [.. withKeys.SelectMany(static parent => Children(parent.Value)).Select(static node => $"{node.Value?["Path"]}")]);
    }

    private static JsonNode? Child(JsonNode? node, string name) => node?["Children"]?[name];

    private static JsonObject Children(JsonNode? node) => node?["Children"]?.AsObject() ?? [];

    private static byte[] ValueOf(JsonNode? node) => Encoding.UTF8.GetBytes($"{node?["Value"]}");
}
