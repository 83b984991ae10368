using System.Text;
using Netcd.Disk.Backend.Schema;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Store.V2;

namespace Netcd.Server.Backup;

/// <summary>An initial member of a restored cluster.</summary>
public sealed record RestoredMember(string Name, IReadOnlyList<string> PeerUrls)
{
    public MemberId Id { get; init; } = new(DataCopy.NewId());

    /// <summary>Whether the v2 store has its name. etcdutl omits it, and the store's index must be the same on all members.</summary>
    public bool IsPublished { get; init; } = true;

    /// <summary>Whether it is a learner that stays one.</summary>
    public bool IsStandby { get; init; }

    /// <summary>Replaces the membership in a v2 store with these members.</summary>
    public static void ReplaceMembership(V2Store store, IReadOnlyList<RestoredMember> members)
    {
        foreach (var old in new[] { ClusterKeys.Members, ClusterKeys.RemovedMembers })
        {
            store.Delete(old, directory: true, recursive: true, nowNs: 0);
        }

        foreach (var initialMember in members)
        {
            Create(ClusterKeys.RaftAttributes(initialMember.Id), MemberJson.WriteRaftAttributes(initialMember.Record));
            if (initialMember.IsPublished)
            {
                Create(ClusterKeys.Attributes(initialMember.Id), MemberJson.WriteAttributes(initialMember.Name, clientUrls: []));
            }
        }

        void Create(KeyPath path, byte[] json) => store.Create(path, directory: false, json, inOrder: false, Expiration.None, nowNs: 0);
    }

    /// <summary>Lowers the cluster version: etcd 2.3 refuses a store whose cluster was 3.0 or later.</summary>
    public static void DowngradeTo23(V2Store store)
    {
        if (store.Peek(ClusterKeys.Version)?.Value is [>= (byte)'3', ..])
        {
            store.Set(ClusterKeys.Version, directory: false, "2.3.0"u8.ToArray(), Expiration.None, nowNs: 0);
        }
    }

    /// <summary>Builds the membership as etcd 3 stores it in the backend, in addition to the v2 store.</summary>
    public static BackendMembership ClusterOf(V2Store store, IReadOnlyList<RestoredMember> members) => new(
        members.ToDictionary(initialMember => initialMember.Id, initialMember => MemberJson.WriteContext(initialMember.Record)),
        Removed: [],
        store.Peek(ClusterKeys.Version)?.Value is { } version ? Encoding.UTF8.GetString(version) : null)
    {
        Learners = [.. members.Where(static member => member.IsStandby).Select(static member => member.Id)],
    };

    private MemberRecord Record => new() { Id = Id, Name = Name, PeerUrls = [.. PeerUrls], IsLearner = IsStandby };
}
