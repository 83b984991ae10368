using System.Collections.Immutable;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Membership;

namespace Netcd.Server.Cluster;

/// <summary>Publishes the cluster's state. The driver thread applies changes. Any thread may read <see cref="Current"/>.</summary>
/// <param name="self">The IDs of this member and its cluster.</param>
/// <param name="state">The applied state.</param>
internal sealed class ClusterMembership(WalMetadata self, ClusterState state)
{
    private volatile ClusterView _current = state.View;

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

    /// <summary>Whether a new member still applies the log from before its addition. Driver thread only.</summary>
    public bool IsBeforeOwnAddition => !state.Joined.IsEmpty && !state.View.Members.ContainsKey(Id);

    /// <summary>Adds the members of the cluster being joined, until the log has them.</summary>
    public void AddJoined(ImmutableArray<MemberRecord> members)
    {
        state.Joined = members;
        Publish();
    }

    /// <inheritdoc cref="ClusterState.Apply(ConfChange, ulong, Version?, long)"/>
    public MembershipResult Apply(ConfChange change, ulong index, Version? etcd, long nowNs)
    {
        var result = state.Apply(change, index, etcd, nowNs);
        if (result is MembershipResult.Done)
        {
            Publish();
        }

        return result;
    }

    /// <inheritdoc cref="ClusterState.Apply(ClusterCommand, long)"/>
    public void Apply(ClusterCommand command, long nowNs)
    {
        state.Apply(command, nowNs);
        Publish();
    }

    /// <summary>Publishes the applied state. Call it after a snapshot has replaced that.</summary>
    public void Publish()
    {
        var (applied, members) = (state.View, state.View.Members);
        foreach (var member in state.Joined)
        {
            members = members.ContainsKey(member.Id) || applied.Removed.Contains(member.Id)
                ? members
                : members.Add(member.Id, member);
        }

        _current = applied with { Members = members };
        Changed?.Invoke();
    }
}
