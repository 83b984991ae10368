using System.Collections.Immutable;
using System.Text;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Store.V2;

namespace Netcd.Server.Cluster;

/// <summary>
/// The replicated membership. The driver thread applies changes to it and to the store. Any thread may read <see cref="Current"/>.
/// </summary>
/// <param name="self">The IDs of this member and its cluster.</param>
/// <param name="store">The store that holds the membership.</param>
internal sealed class ClusterMembership(WalMetadata self, V2Store store)
{
    private ClusterView _applied = ClusterView.Empty; // The applied membership. Changes are validated against this alone.
    private ImmutableArray<MemberRecord> _joined = [];
    private volatile ClusterView _current = ClusterView.Empty;

    /// <summary>Raised on the driver thread after <see cref="Current"/> has changed.</summary>
    public event Action? Changed;

    /// <summary>The applied membership, plus the members reported at join time until the log has caught up.</summary>
    public ClusterView Current => _current;

    public MemberId Id => self.Member;

    public ClusterId ClusterId => self.Cluster;

    /// <summary>This member's record, or null if it is not in the membership.</summary>
    public MemberRecord? Self => Current.Members.GetValueOrDefault(Id);

    /// <summary>Whether there is no other member.</summary>
    public bool IsAlone => Current.Members is { Count: 1 } members && members.ContainsKey(Id);

    /// <summary>Loads the membership from a store that was restored from a snapshot.</summary>
    public void ReadFromStore()
    {
        _joined = [];
        Publish(ClusterViewReader.Read(store));
    }

    /// <summary>Adds the members of the cluster being joined, until the log has them.</summary>
    public void AddJoined(ImmutableArray<MemberRecord> members)
    {
        _joined = members;
        Publish(_applied);
    }

    /// <summary>Repeats the reads that etcd makes on a recovered store at startup, only so that the statistics match.</summary>
    public static void CountRecoveryReads(V2StoreReader store)
    {
        store.Get(ClusterKeys.Version);
        CountValidationReads(store);
    }

    /// <summary>
    /// Applies a configuration change. If it is invalid for the current membership, it fails identically on every member and has no
    /// effect. etcd also validates on apply, not on proposal.
    /// </summary>
    /// <param name="change">The change.</param>
    /// <param name="etcd">The release of the etcds that apply the change too; null if there is none.</param>
    /// <param name="nowNs">The current time.</param>
    public MembershipResult Apply(ConfChange change, Version? etcd, long nowNs)
    {
        CountValidationReads(store);
        var result = MembershipRules.Validate(_applied, change, etcd);
        if (result is MembershipResult.Done done)
        {
            Write(change.Type, done.Member, nowNs);
            Publish(MembershipRules.Apply(_applied, change.Type, done.Member));
        }

        return result;
    }

    /// <summary>Applies the attributes that a member published.</summary>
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

    // etcd validates a change against the membership in the store, and those reads count in the statistics.
    private static void CountValidationReads(V2StoreReader store)
    {
        if (store.Get(ClusterKeys.Members) is V2GetResult.Found)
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
