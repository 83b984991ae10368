namespace Netcd.Check;

/// <summary>Applies the version rules to the members, and describes the way back.</summary>
/// <param name="members">All members, this one included.</param>
/// <param name="stored">The version of the data directory; null if it has none.</param>
internal sealed class VersionCheck(IReadOnlyList<SurveyedMember> members, Version? stored)
{
    private static readonly Version Etcd30 = new(3, 0, 0);
    private static readonly Version Etcd35 = new(3, 5, 0);
    private static readonly Version Etcd36 = new(3, 6, 0);
    private static readonly Version Etcd37 = new(3, 7, 0);

    /// <summary>What the running members say wins: a restored directory still has the version of its origin.</summary>
    private readonly Version? _cluster = members.Max(static member => member.ClusterVersion) ?? stored;

    private bool IsTooNew => _cluster >= Etcd37 || stored >= Etcd37;

    public IEnumerable<CheckFinding> Members()
    {
        if (IsTooNew)
        {
            yield return CheckFinding.Stop(
                "the data is of etcd 3.7 or later, which netcd cannot open (downgrade the cluster to 3.5 first)");
        }

        if (!members.Any(static member => member.IsSelf))
        {
            yield return members.Any(static member => member.IsRunning)
                ? CheckFinding.Stop("this member was removed from its cluster (add it again, and start it with an empty data directory)")
                : CheckFinding.Unknown("the directory does not list its members, and none responds (check while they run)");
        }

        foreach (var member in members)
        {
            yield return Describe(member);
        }

        if (CheckQuorum() is { } quorum)
        {
            yield return quorum;
        }
    }

    /// <param name="dialect">The value of --dialect; null if unset.</param>
    public IEnumerable<CheckFinding> WayBack(string? dialect)
    {
        const string Back = "stop netcd and start";
        yield return _cluster switch
        {
            _ when IsTooNew => CheckFinding.Ok("netcd refuses this directory and leaves it unchanged"),
            null => CheckFinding.Ok($"the cluster has no version yet: {Back} the same etcd on the same directory"),
            _ when _cluster < Etcd30 && dialect is ("3.4" or "3.5") => CheckFinding.Warning(
                $"--dialect {dialect} converts the directory, and etcd 2.3 then no longer starts (remove the flag to keep the way back)"),
            _ when _cluster < Etcd30 => CheckFinding.Ok(
                $"the cluster stays at {_cluster.ToString(2)}: {Back} etcd 2.3 on the same directory"),
            _ when _cluster < Etcd35 && dialect == "3.5" => CheckFinding.Warning(
                $"--dialect 3.5 raises the cluster to 3.5, and etcd 3.4 then no longer starts: {Back} etcd 3.5 on the same directory "
                + "(remove the flag to keep the way back to 3.4)"),
            _ when _cluster < Etcd35 => CheckFinding.Ok($"{Back} etcd 3.4 or 3.5 on the same directory"),
            _ when _cluster < Etcd36 => CheckFinding.Ok($"the cluster stays at 3.5: {Back} etcd 3.5 on the same directory"),
            _ => CheckFinding.Warning(
                "the cluster stays at 3.6: stop all members and start etcd 3.6 on the same directories. The first v2 write closes that "
                + "way (give --v2-deprecation=write-only, and take a snapshot first)"),
        };
    }

    private CheckFinding Describe(SurveyedMember member) => member switch
    {
        { IsRunning: false, IsSelf: true } => CheckFinding.Ok($"{member} does not respond, so it seems stopped ({member.Failure})"),
        { IsRunning: false } => CheckFinding.Unknown(
            $"{member} does not respond, so its version is unknown ({member.Failure}). "
            + (_cluster >= Etcd36 ? "Go on only if it is stopped" : "Go on only if it is stopped or older than 3.6")),
        _ when member.ServerVersion >= Etcd37 => CheckFinding.Stop($"{member} runs {member.ServerVersion}, which netcd does not support"),
        { IsSelf: false } when member.ServerVersion >= Etcd36 => CheckFinding.Stop(
            $"{member} runs {member.ServerVersion}, and netcd does not start beside 3.6 (stop all members and start netcd on each, or "
            + "run 'etcdctl downgrade enable 3.5' and replace each member by etcd 3.5 first)"),
        _ => CheckFinding.Ok($"{member} reports version {member.ServerVersion}"),
    };

    private CheckFinding? CheckQuorum()
    {
        var voters = members.Where(static member => !member.IsLearner).ToArray();
        var (running, quorum) = (voters.Count(static member => member.IsRunning), (voters.Length / 2) + 1);
        return running != quorum || !voters.Any(static member => member is { IsSelf: true, IsRunning: true }) ? null
            : running == voters.Length ? CheckFinding.Warning("the cluster has no quorum without this member: clients wait during the swap")
            : CheckFinding.Stop($"only {running} of {voters.Length} voters respond: stopping this one loses the quorum (start the others)");
    }
}
