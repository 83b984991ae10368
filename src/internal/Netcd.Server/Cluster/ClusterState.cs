using System.Collections.Immutable;
using System.Text;
using Netcd.Disk.Backend.Schema;
using Netcd.Raft.Membership;
using Netcd.Store.V2;

namespace Netcd.Server.Cluster;

/// <summary>The replicated state of the cluster: members, version and downgrade. Driver thread only.</summary>
/// <remarks>
/// Members and version are copied to the v2 store by the same operations as in etcd 3.5. So the v2 indexes match, and a snapshot
/// carries them.
/// </remarks>
internal sealed class ClusterState(V2Store store)
{
    private StoredCluster _stored = StoredCluster.None;

    public ClusterView View { get; private set; } = ClusterViewReader.Read(store);

    /// <summary>This member's <c>--max-learners</c>.</summary>
    public int LearnersMax { get; set; } = 1;

    /// <summary>The members that the cluster being joined has reported, until a snapshot has them.</summary>
    public ImmutableArray<MemberRecord> Joined { get; set; } = [];

    /// <summary>Repeats the reads that etcd makes on a recovered store at startup, only so that the statistics match.</summary>
    public static void CountRecoveryReads(V2StoreReader store)
    {
        store.Get(ClusterKeys.Version);
        CountValidationReads(store);
    }

    /// <summary>Adds what only <c>db</c> has. The entries between the snapshot and its index are applied again, to the same end.</summary>
    public void Load(StoredCluster stored)
    {
        _stored = stored;

        // A restore leaves the version only in db. etcd 3.6 takes it from there, and never proposes it again.
        var isRestored = View is { Version: null, Members.IsEmpty: false } && stored.Features.HasStorageVersion;
        View = View with { Downgrade = stored.Downgrade, Version = isRestored ? stored.Version?.ToString() : View.Version };
    }

    /// <summary>Replaces the state with that of a snapshot.</summary>
    public void Restore(ClusterState loaded) => (View, _stored, Joined) = (loaded.View, loaded._stored, []);

    /// <summary>Decides a change as <see cref="Apply(ConfChange, ulong, Version?, long)"/> would, for any view.</summary>
    public MembershipResult Validate(ClusterView view, ConfChange change, ulong index, Version? etcd) => MembershipRules.Validate(
        view, change, etcd, change.Type == ConfChangeType.AddLearner && view.Features.HasLearnerLimit ? LimitFor(change, index) : 1);

    /// <summary>
    /// Applies a configuration change. If it is invalid for the current membership, it fails identically on every member and has no
    /// effect. etcd also validates on apply, not on proposal.
    /// </summary>
    /// <param name="change">The change.</param>
    /// <param name="index">The index of its entry.</param>
    /// <param name="etcd">The release of the etcds that apply the change too; null if there is none.</param>
    /// <param name="nowNs">The current time.</param>
    public MembershipResult Apply(ConfChange change, ulong index, Version? etcd, long nowNs)
    {
        CountValidationReads(store);
        var result = Validate(View, change, index, etcd);
        if (result is MembershipResult.Done done)
        {
            Write(change.Type, done.Member, nowNs);
            View = MembershipRules.Apply(View, change.Type, done.Member);
        }

        return result;
    }

    /// <exception cref="System.Text.Json.JsonException">The attributes are malformed.</exception>
    public void Apply(ClusterCommand command, long nowNs)
    {
        switch (command)
        {
            case ClusterCommand.SetVersion set:
                View = View with { Version = set.Version };
                Set(store, ClusterKeys.Version, Encoding.UTF8.GetBytes(set.Version), nowNs);
                break;
            case ClusterCommand.SetAttributes set when !View.Removed.Contains(set.Member): // A removed member may still publish.
                if (View.Members.TryGetValue(set.Member, out var known))
                {
                    var published = MemberJson.Read(set.Json, known with { Name = "", ClientUrls = [] });
                    View = View with { Members = View.Members.SetItem(set.Member, published) };
                }

                Set(store, ClusterKeys.Attributes(set.Member), set.Json, nowNs);
                break;
            case ClusterCommand.SetDowngrade set:
                View = View with { Downgrade = set.Job };
                break;
        }
    }

    /// <summary>Returns the state for <c>db</c>. An initial member has no name until it publishes one, as after a snapshot.</summary>
    /// <param name="term">The term of the last applied entry.</param>
    public BackendMembership ToBackend(ulong term)
    {
        var unnamed = View.Members.Values.Where(member => store.Peek(ClusterKeys.Attributes(member.Id)) is null)
            .Select(static member => KeyValuePair.Create(member.Id, member with { Name = "", ClientUrls = [] }));
        return (View with { Members = View.Members.SetItems(unnamed) }).ToBackend(term);
    }

    /// <summary>Builds a v2 store that has only the copy of a state. It is the same on every member.</summary>
    public static V2Store CreateV2Store(ClusterView view)
    {
        var created = new V2Store();
        foreach (var member in view.Members.Values)
        {
            Set(created, ClusterKeys.RaftAttributes(member.Id), MemberJson.WriteRaftAttributes(member), nowNs: 0);
            if (member.HasPublished)
            {
                Set(created, ClusterKeys.Attributes(member.Id), MemberJson.WriteAttributes(member.Name, member.ClientUrls), nowNs: 0);
            }
        }

        foreach (var removed in view.Removed)
        {
            Set(created, ClusterKeys.Removed(removed), [], nowNs: 0);
        }

        if (view.Version is { } version)
        {
            Set(created, ClusterKeys.Version, Encoding.UTF8.GetBytes(version), nowNs: 0);
        }

        return created;
    }

    private static void Set(V2Store target, KeyPath path, byte[] value, long nowNs) =>
        target.Set(path, directory: false, value, Expiration.None, nowNs);

    // etcd validates a change against the membership in the store, and those reads count in the statistics.
    private static void CountValidationReads(V2StoreReader store)
    {
        if (store.Get(ClusterKeys.Members) is V2GetResult.Found)
        {
            store.Get(ClusterKeys.RemovedMembers);
        }
    }

    /// <summary>A known outcome beats the flag, which may have changed since, or differ from the etcds'.</summary>
    private int LimitFor(ConfChange addition, ulong index) =>
        index <= _stored.Index && _stored.Features.HasStorageVersion ? _stored.Ids.Contains(addition.Member) ? int.MaxValue : 1
        : MemberJson.ReadLearnersMax(addition.Context)
            ?? (Joined.Any(member => member.Id == addition.Member) ? int.MaxValue : Math.Max(LearnersMax, 1));

    private void Write(ConfChangeType change, MemberRecord member, long nowNs)
    {
        if (change == ConfChangeType.RemoveMember)
        {
            store.Delete(ClusterKeys.Member(member.Id), directory: true, recursive: true, nowNs);
            store.Create(ClusterKeys.Removed(member.Id), directory: false, [], inOrder: false, Expiration.None, nowNs);
            return;
        }

        var (path, json) = (ClusterKeys.RaftAttributes(member.Id), MemberJson.WriteRaftAttributes(member));
        if (View.Members.ContainsKey(member.Id))
        {
            store.Update(path, json, Expiration.None, nowNs);
        }
        else
        {
            store.Create(path, directory: false, json, inOrder: false, Expiration.None, nowNs);
        }
    }
}
