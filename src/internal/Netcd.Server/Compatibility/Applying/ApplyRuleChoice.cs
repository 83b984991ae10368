using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Entries;

namespace Netcd.Server.Compatibility.Applying;

/// <summary>Decides by which rules a v3 entry is applied: those that it names, or those of the etcds that share the log.</summary>
/// <remarks>Driver thread only. See decision 40.</remarks>
internal sealed class ApplyRuleChoice(EtcdReleaseHistory releases, ClusterMembership membership)
{
    /// <summary>Returns the rules for a replay without a member, from what <see cref="DefaultAt"/> has said on the member.</summary>
    public static ApplyRules Combine(V3Command command, ApplyRules defaults) =>
        command.Rules == ApplyRules.None ? defaults : command.Rules | (defaults & ApplyRules.HonorsEmptyKeys);

    /// <exception cref="EntryNotApplicableException">A guess could make this member drift from the others.</exception>
    public ApplyRules Find(V3Command command, EntryId entry, MvccCommandApplier commands) =>
        (command.Rules == ApplyRules.None ? FindUnnamed(command, entry, commands) : command.Rules) | EmptyKeyRuleAt(entry.Index);

    /// <summary>Returns the rules that this member would add to an entry that names none.</summary>
    /// <remarks>A member may continue the backup with entries that its etcd has applied. Their replay needs that etcd's rules.</remarks>
    public ApplyRules DefaultAt(ulong index) => releases.PredecessorAt(index) is { } etcd
        ? RulesOf(etcd) | ApplyRules.SortsLikeGo
        : (releases.ReleaseAt(index) is { } release ? RulesOf(release) | releases.SortRuleAt(index) : ApplyRules.None)
            | EmptyKeyRuleAt(index);

    private ApplyRules EmptyKeyRuleAt(ulong index) => releases.HonorsEmptyKeysAt(index) ? ApplyRules.HonorsEmptyKeys : ApplyRules.None;

    private ApplyRules FindUnnamed(V3Command command, EntryId entry, MvccCommandApplier commands)
    {
        if (releases.ReleaseAt(entry.Index) is not { } release)
        {
            return ApplyRules.None;
        }

        if (!EtcdApplyRules.IsKnown(release) && commands.DependsOnRelease(command, release))
        {
            throw new EntryNotApplicableException(
                entry,
                "some releases of etcd apply this request and others reject it, and no etcd runs to say which one this cluster had. "
                    + "Start that etcd on this directory, let it catch up, write one key, and swap again. If the cluster has other "
                    + "members, you can instead move this directory away, and start with --rejoin after the leader's next snapshot");
        }

        return RulesOf(release) | releases.SortRuleAt(entry.Index);
    }

    /// <remarks>A single member always had the waiting client, so it has checked the ranges. At 3.7 every member does.</remarks>
    private ApplyRules RulesOf(Version release) => membership.IsAlone || membership.Current.Features.ChecksTxnRanges
        ? EtcdApplyRules.Of(release) & ~ApplyRules.SkipsRangeErrors
        : EtcdApplyRules.Of(release);
}
