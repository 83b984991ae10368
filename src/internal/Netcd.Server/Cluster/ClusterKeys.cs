using System.Globalization;
using Netcd.Raft;
using Netcd.Store.V2;

namespace Netcd.Server.Cluster;

/// <summary>The paths of the membership in the v2 store, in a key space that clients cannot reach.</summary>
public static class ClusterKeys
{
    public static readonly KeyPath Members = KeySpaces.Cluster.Append("members"u8);
    public static readonly KeyPath RemovedMembers = KeySpaces.Cluster.Append("removed_members"u8);
    public static readonly KeyPath Version = KeySpaces.Cluster.Append("version"u8);

    /// <summary>A marker that netcd up to 0.9.0 writes and obeys. Every member stores it alike, also an etcd member.</summary>
    public static readonly KeyPath V2Unused = KeySpaces.Cluster.Append("netcd_v2_unused"u8);

    public static KeyPath Member(MemberId member) => KeyPath.Parse($"{Members}/{member}");

    public static KeyPath RaftAttributes(MemberId member) => KeyPath.Parse($"{Members}/{member}/raftAttributes");

    public static KeyPath Attributes(MemberId member) => KeyPath.Parse($"{Members}/{member}/attributes");

    public static KeyPath Removed(MemberId member) => KeyPath.Parse($"{RemovedMembers}/{member}");

    /// <summary>If <paramref name="path"/> is the key of a member's name and client URLs, returns that member's ID.</summary>
    public static bool TryParseAttributes(KeyPath path, out MemberId member)
    {
        member = MemberId.None;
        return path.Name.SequenceEqual("attributes"u8)
            && path.Parent.Parent == Members
            && TryParseId(path.Parent.Name, out member);
    }

    public static bool TryParseId(ReadOnlySpan<byte> name, out MemberId member)
    {
        var parsed = ulong.TryParse(name, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id);
        member = new MemberId(id);
        return parsed;
    }
}
