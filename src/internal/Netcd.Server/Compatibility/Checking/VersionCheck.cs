using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Compatibility.Versions;

namespace Netcd.Server.Compatibility.Checking;

/// <summary>Applies the version rules to the members, and describes the rollback.</summary>
/// <param name="members">All members, this one included.</param>
/// <param name="stored">The version of the data directory; null if it has none.</param>
public sealed class VersionCheck(IReadOnlyList<ProbedMember> members, Version? stored)
{
    private const string Back = "stop netcd and start";

    private static readonly Version Etcd30 = new(3, 0, 0);
    private static readonly Version Etcd35 = new(3, 5, 0);
    private static readonly Version Newest = ReportedVersion.Etcd3.MaxCluster;

    /// <summary>What the running members say wins: a restored directory still has the version of its origin.</summary>
    private readonly Version? _cluster = members.Max(static member => member.ClusterVersion) ?? stored;

    /// <summary>The version to which a downgrade is in progress, or null.</summary>
    public Version? DowngradeTarget { get; init; }

    /// <summary>Whether the flags leave the v2 API on.</summary>
    public bool ServesV2 { get; init; } = true;

    /// <summary>Whether the cluster has v2 data.</summary>
    public bool UsesV2 { get; init; }

    /// <inheritdoc cref="Options.MemberOptions.StandsFor"/>
    public ReportedVersion? StandsFor { get; init; }

    /// <summary>What the findings call the member that is swapped; null for "this member", where the check runs beside it.</summary>
    public string? SelfName { get; init; }

    /// <summary>Whether the remedies for a risk include moving all clients to the netcd members. A learner cannot serve them.</summary>
    public bool CanNetcdServeClients { get; init; } = true;

    private string Self => SelfName ?? "this member";

    private bool IsTooNew => _cluster > Newest || stored > Newest;

    private bool LacksV2 => EtcdFeatures.Of(_cluster).LacksV2;

    public IEnumerable<CheckFinding> Members()
    {
        if (IsTooNew)
        {
            yield return CheckFinding.Stop($"the data is newer than etcd {Newest.ToString(2)}, and netcd cannot open it (upgrade netcd)");
        }

        if (!members.Any(static member => member.IsSelf))
        {
            yield return members.Any(static member => member.IsRunning)
                ? CheckFinding.Stop("this member was removed from its cluster (add it again, and start it with an empty data directory)")
                : CheckFinding.Unknown("the directory does not list its members, and none responds (check while they run)");
        }

        var described = members.Select(member => Describe(member, member.Describe(Self)));
        foreach (var finding in described.Concat([CheckVersionChange(), CheckQuorum()]).OfType<CheckFinding>())
        {
            yield return finding;
        }
    }

    /// <summary>Names the requests with which the etcds that remain could make the members' keys differ.</summary>
    public CheckFinding[] ListRisks(bool hasAuth, int txnOpsMax)
    {
        var likely = members.Where(static member => !member.IsNetcd).Max(static member => member.ServerVersion)
            ?? members.Max(static member => member.ServerVersion) ?? _cluster;
        Version[] etcds =
        [
            .. members.Where(static member => member is { IsSelf: false, IsNetcd: false })
                .Select(member => member.ServerVersion ?? likely)
                .OfType<Version>().Where(static release => release >= Etcd30),
        ];
        return
        [
            .. DivergenceRisk.Of(etcds, hasAuth, txnOpsMax).Select(risk => CheckFinding.Warning(CanNetcdServeClients
                ? $"members can diverge if an etcd gets {risk.Request} ({risk.Remedy}, or let clients use only the netcds)"
                : $"members can diverge if an etcd gets {risk.Request} ({risk.Remedy})")),
        ];
    }

    /// <param name="dialect">The value of --dialect; null if unset.</param>
    public IEnumerable<CheckFinding> WayBack(string? dialect)
    {
        if (IsTooNew || _cluster is null)
        {
            yield return CheckFinding.Ok(IsTooNew
                ? "netcd refuses this directory and leaves it unchanged"
                : $"the cluster has no version yet: {Back} the same etcd on the same directory");
            yield break;
        }

        var requested = Version.TryParse($"{dialect}.0", out var version) && version > _cluster ? version : null;
        if (LacksV2 && UsesV2)
        {
            yield return CheckFinding.Warning(
                "the first v2 write closed the way back: etcd 3.6 does not start on this directory, and etcd 3.7 crashes or drops the v2 "
                + $"data. To open it again, {V2Rollback.HowToOpen}");
            yield break;
        }

        var packaged = DowngradeTarget is null && StandsFor is { } release && release.WouldRaise(_cluster, UsesV2) ? release.Cluster : null;
        yield return requested is not null ? WayBackAfterRaise(_cluster, requested)
            : packaged is not null ? CheckFinding.Warning(
                $"this package stands for etcd {packaged.ToString(2)}: the cluster rises to that version once all members report it, and "
                + $"etcd {_cluster.ToString(2)} then no longer starts")
            : WayBackWithoutRaise(_cluster);
        if (EtcdFeatures.Of(requested ?? packaged ?? _cluster).LacksV2 && (ServesV2 || UsesV2))
        {
            yield return CheckFinding.Warning(UsesV2
                ? $"the v2 data closes that way at once. To open it again, {V2Rollback.HowToOpen}"
                : "v2 writes are refused until every member is a netcd. The first v2 write closes that way, until all v2 data is deleted "
                    + "(give --enable-v2=false to rule it out)");
        }
    }

    private static Version? MinorOf(ProbedMember member) =>
        member.ServerVersion is { } release ? ReportedVersion.ClusterVersionOf(release) : null;

    private CheckFinding WayBackWithoutRaise(Version cluster) => CheckFinding.Ok(cluster switch
    {
        _ when cluster < Etcd30 => $"the cluster stays at {cluster.ToString(2)}: {Back} etcd 2.3 on the same directory",
        _ when cluster < Etcd35 => $"{Back} etcd 3.4 or 3.5 on the same directory",
        _ when DowngradeTarget is { } target =>
            $"{Back} etcd {target.ToString(2)} on the same directory, once 'endpoint status' shows that storage version",
        _ => $"the cluster stays at {cluster.ToString(2)}: {Back} etcd {cluster.ToString(2)} on the same directory",
    });

    private CheckFinding WayBackAfterRaise(Version cluster, Version requested)
    {
        var (from, to) = (cluster.ToString(2), requested.ToString(2));
        return CheckFinding.Warning(
            cluster < Etcd30
                ? $"--dialect {to} converts the directory, and etcd 2.3 then no longer starts (remove the flag to keep the way back)"
            : DowngradeTarget is not null
                ? $"--dialect {to} undoes the downgrade once it has ended and all members have restarted (remove the flag)"
            : $"--dialect {to} raises the cluster to {to}, and etcd {from} then no longer starts: {Back} etcd {to} on the same directory "
                + $"(remove the flag to keep the way back to {from})");
    }

    private static CheckFinding Describe(ProbedMember member, string name) => member switch
    {
        { IsRunning: false, IsSelf: true } => CheckFinding.Ok($"{name} does not respond, so it seems stopped ({member.Failure})"),
        { IsRunning: false } => CheckFinding.Unknown(
            $"{name} does not respond, so its version is unknown ({member.Failure}). Go on only if it is stopped or runs "
            + $"{Newest.ToString(2)} at most"),
        _ when MinorOf(member) > Newest => CheckFinding.Stop($"{name} runs {member.ServerVersion}, which netcd does not support"),
        _ => CheckFinding.Ok($"{name} reports version {member.ServerVersion}"),
    };

    /// <summary>Reports a downgrade, or an upgrade that the swap would complete.</summary>
    private CheckFinding? CheckVersionChange()
    {
        if (DowngradeTarget is { } target)
        {
            return StandsFor is { } release && release.Cluster > target
                ? CheckFinding.Warning($"a downgrade to {target.ToString(2)} is in progress, and does not end beside this newer package")
                : CheckFinding.Ok($"a downgrade to {target.ToString(2)} is in progress, and netcd counts as a downgraded member");
        }

        var others = members.Where(static member => !member.IsSelf).Select(MinorOf).ToArray();
        return StandsFor is null && _cluster >= Etcd30 && others.All(other => other > _cluster) && others.Min() is { } next
            && next <= Newest
            ? CheckFinding.Warning(
                $"all other members report {next.ToString(2)} or later. If they are etcds, netcd follows them and the cluster rises to "
                + $"{next.ToString(2)}, so etcd {_cluster.ToString(2)} no longer starts")
            : null;
    }

    private CheckFinding? CheckQuorum()
    {
        var voters = members.Where(static member => !member.IsLearner).ToArray();
        var (running, quorum) = (voters.Count(static member => member.IsRunning), Majority.Of(voters.Length));
        return running != quorum || !voters.Any(static member => member is { IsSelf: true, IsRunning: true }) ? null
            : running == voters.Length ? CheckFinding.Warning($"the cluster has no quorum without {Self}: clients wait during the swap")
            : CheckFinding.Stop(
                $"only {running} of {voters.Length} voters respond: stopping {SelfName ?? "this one"} loses the quorum (start the others)");
    }
}
