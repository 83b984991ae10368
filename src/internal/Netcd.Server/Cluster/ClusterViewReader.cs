using System.Text;
using System.Text.Json;
using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Server.Cluster;

/// <summary>Reads the membership from a store that was restored from a snapshot.</summary>
internal static class ClusterViewReader
{
    public static ClusterView Read(V2StoreReader store)
    {
        var view = ClusterView.Empty;
        foreach (var node in ChildrenOf(store, ClusterKeys.Members))
        {
            var member = ReadMember(node);
            view = view with { Members = view.Members.SetItem(member.Id, member) };
        }

        foreach (var node in ChildrenOf(store, ClusterKeys.RemovedMembers))
        {
            view = view with { Removed = view.Removed.Add(IdOf(node)) };
        }

        return store.Peek(ClusterKeys.Version)?.Value is { } version
            ? view with { Version = Encoding.UTF8.GetString(version) }
            : view;
    }

    private static MemberRecord ReadMember(StoreNode node)
    {
        var member = new MemberRecord { Id = IdOf(node) };
        foreach (var part in node.Children)
        {
            try
            {
                member = MemberJson.Read(part.Value, member);
            }
            catch (JsonException malformed)
            {
                throw new MemberStartException(
                    $"the snapshot has invalid member JSON at {part.Path}: {malformed.Message} "
                    + "Run \"netcdctl recover\".");
            }
        }

        return member;
    }

    private static MemberId IdOf(StoreNode node) => ClusterKeys.TryParseId(node.Path.Name, out var member)
        ? member
        : throw new MemberStartException(
            $"the snapshot holds {node.Path}, which is not a member ID. Run \"netcdctl recover\".");

    private static IEnumerable<StoreNode> ChildrenOf(V2StoreReader store, KeyPath path) => store.Peek(path)?.Children ?? [];
}
