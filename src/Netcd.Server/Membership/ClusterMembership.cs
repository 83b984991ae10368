using System.Collections.Immutable;
using System.Text;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Store;

namespace Netcd.Server.Membership;

/// <summary>
/// The membership as the log made it. The driver thread applies changes to it and to the store; anybody may read
/// <see cref="Current"/>.
/// </summary>
/// <param name="self">This member and its cluster.</param>
/// <param name="store">Where the log keeps the membership.</param>
internal sealed class ClusterMembership(WalMetadata self, KeyStore store)
{
    private ClusterView _applied = ClusterView.Empty; // What the log says, which is all that counts for a change.
    private ImmutableArray<MemberRecord> _joined = [];
    private volatile ClusterView _current = ClusterView.Empty;

    /// <summary>Raised on the driver thread after <see cref="Current"/> has changed.</summary>
    public event Action? Changed;

    /// <summary>What the log says and, until it has caught up, what other members said when this one joined.</summary>
    public ClusterView Current => _current;

    public MemberId Id => self.Member;

    public ClusterId ClusterId => self.Cluster;

    /// <summary>This member as the cluster knows it; null if it does not.</summary>
    public MemberRecord? Self => Current.Members.GetValueOrDefault(Id);

    /// <summary>Whether there is no other member.</summary>
    public bool IsAlone => Current.Members is { Count: 1 } members && members.ContainsKey(Id);

    /// <summary>Takes the membership over from a store that was read from a snapshot.</summary>
    public void ReadFromStore()
    {
        _joined = [];
        Publish(ClusterViewReader.Read(store));
    }

    /// <summary>Adds the members of the cluster that this one joins, until the log names them.</summary>
    public void AddJoined(ImmutableArray<MemberRecord> members)
    {
        _joined = members;
        Publish(_applied);
    }

    /// <summary>Reads what etcd reads of a recovered store when it starts: only for the statistics to be the same.</summary>
    public static void CountRecovery(KeyReader store)
    {
        store.Get(ClusterKeys.Version);
        CountCheck(store);
    }

    /// <summary>
    /// Applies a configuration change. Failed if it no longer fits the membership, as every member finds alike: then it
    /// changes nothing (etcd checks at apply, not at proposal).
    /// </summary>
    public MembershipResult Apply(ConfChange change, long nowNs)
    {
        CountCheck(store);
        var result = MembershipRules.Judge(_applied, change);
        if (result is MembershipResult.Done done)
        {
            Write(change.Type, done.Member, nowNs);
            Publish(MembershipRules.After(_applied, change.Type, done.Member));
        }

        return result;
    }

    /// <summary>Takes over what a member published of itself.</summary>
    public void ApplyAttributes(MemberId member, byte[] json)
    {
        if (_applied.Members.TryGetValue(member, out var known))
        {
            var published = MemberJson.Read(json, known with { Name = "", ClientUrls = [] });
            Publish(_applied with { Members = _applied.Members.SetItem(member, published) });
        }
    }

    public void ApplyVersion(byte[] version) =>
        Publish(_applied with { Version = Encoding.UTF8.GetString(version) });

    // etcd checks a change against the membership in the store, and the store counts that reading.
    private static void CountCheck(KeyReader store)
    {
        if (store.Get(ClusterKeys.Members) is GetResult.Found)
        {
            store.Get(ClusterKeys.RemovedMembers);
        }
    }

    private void Write(ConfChangeType change, MemberRecord member, long nowNs)
    {
        if (change == ConfChangeType.RemoveMember)
        {
            store.Delete(ClusterKeys.Member(member.Id), directory: true, recursive: true, nowNs);
            store.Create(ClusterKeys.Removed(member.Id), directory: false, [], inOrder: false, Expiration.None, nowNs);
            return;
        }

        var (path, json) = (ClusterKeys.RaftAttributes(member.Id), MemberJson.WriteRaftAttributes(member));
        if (_applied.Members.ContainsKey(member.Id))
        {
            store.Update(path, json, Expiration.None, nowNs);
        }
        else
        {
            store.Create(path, directory: false, json, inOrder: false, Expiration.None, nowNs);
        }
    }

    private void Publish(ClusterView applied)
    {
        _applied = applied;
        var members = applied.Members;
        foreach (var member in _joined)
        {
            members = members.ContainsKey(member.Id) || applied.Removed.Contains(member.Id)
                ? members
                : members.Add(member.Id, member);
        }

        _current = applied with { Members = members };
        Changed?.Invoke();
    }
}
