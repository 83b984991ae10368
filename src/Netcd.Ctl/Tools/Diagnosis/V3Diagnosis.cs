using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Findings;
using Netcd.Ctl.V2.Users;
using Netcd.Raft;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Checks the v3 store: its quota, compaction and alarms, whether the members agree, whether it is open, and downgrades.</summary>
internal static class V3Diagnosis
{
    private const double UncompactedRevisionsMin = 100_000;
    private const double UncompactedRevisionsPerKey = 10;

    /// <param name="options">The client options, including the user if there is one.</param>
    /// <param name="members">The name and probe of each member that responds and serves v3.</param>
    /// <param name="space">The advice for a full store.</param>
    public static async Task<IReadOnlyList<Finding>> CheckAsync(
        NetcdClientOptions options, IReadOnlyList<(string Name, MemberProbeResult Probe)> members, SpaceAdvice space)
    {
        List<Finding> findings = [.. members.SelectMany(member => space.CheckQuota(member.Name, member.Probe))];
        findings.AddRange(members.Take(1).SelectMany(member => CheckCompaction(member.Probe.Metrics)));
        if (members.Count == 0)
        {
            return findings;
        }

        var cluster = options with { Endpoints = [.. members.Select(member => member.Probe.Url)] };
        try
        {
            findings.Add(await CheckAccessAsync(cluster, members[0].Probe));
            if (await CheckLoginAsync(cluster, members[0].Probe) is { } refused)
            {
                return [.. findings, refused]; // The other checks would repeat the login, and failed ones are throttled.
            }

            var alarms = await V3Probe.SendAsync(cluster, (client, stop) => client.Maintenance.AlarmAsync(new AlarmRequest(), stop));
            findings.AddRange(alarms?.Alarms.Where(alarm => alarm.Alarm == AlarmType.Corrupt).Select(CorruptAlarmFinding) ?? []);
            if (alarms?.Alarms.FirstOrDefault(alarm => alarm.Alarm == AlarmType.Nospace) is { } full
                && !members.Any(member => member.Probe.HasSpaceAlarm)) // etcd 3.4's health check does not distinguish it from other faults.
            {
                findings.Add(space.DescribeAlarm($"{full.MemberID:x}"));
            }

            findings.AddRange(await CheckHashesAsync(options, members));
            findings.AddRange(await CheckDowngradeAsync(options, members.Select(member => member.Probe)));
        }
        catch (NetcdV3Exception problem)
        {
            findings.Add(new(
                FindingLevel.Warning,
                $"The alarms and hashes of v3 are not fully checked: {problem.Message}",
                problem.IsTransient ? "Run doctor again when the cluster has a leader."
                : options.UserName is { } user ? $"Run doctor as a v3 user with the role root, which {user} is not."
                : "Run doctor with --user, as v3's root."));
        }

        return findings;
    }

    public static IEnumerable<Finding> CheckCompaction(MemberHealthMetrics metrics)
    {
        if (metrics is { Revision: { } revision, CompactedRevision: { } compacted }
            && revision - compacted > Math.Max(UncompactedRevisionsMin, UncompactedRevisionsPerKey * (metrics.V3Keys ?? 0)))
        {
            yield return new(
                FindingLevel.Warning,
                $"v3 keeps {revision - compacted:0} revisions, because {(compacted > 0 ? "it is rarely" : "it was never")} compacted",
                $"Start the members with --auto-compaction-retention 1h, or run netcdctl compaction {revision:0}.");
        }
    }

    private static Finding CorruptAlarmFinding(AlarmMember alarm) => new(
        FindingLevel.Fault,
        $"The alarm CORRUPT stands{(alarm.MemberID == 0 ? "" : $" for member {alarm.MemberID:x}")}: v3 writes are rejected",
        "A netcd member repairs itself if it has an intact netcd peer. Replace any other member whose keys differ with an empty one. "
            + "Then run netcdctl alarm disarm.",
        Alert.NetcdAlarmRaised);

    private static async Task<Finding> CheckAccessAsync(NetcdClientOptions cluster, MemberProbeResult probe)
    {
        var all = new RangeRequest { Key = V3KeyRange.All.Key, RangeEnd = V3KeyRange.All.End, CountOnly = true, Serializable = true };
        try
        {
            var keys = await V3Probe.SendAsync(cluster with { UserName = null }, (client, stop) => client.Keys.RangeAsync(all, stop));
            if (keys is null)
            {
                return new(FindingLevel.Warning, "v3 is not checked: no member responds to gRPC", "Check for a proxy without HTTP/2.");
            }

            // A certificate may be root's, and only netcd says whether authentication is on. AuthStatus would crash an etcd 3.4.
            var isOpen = cluster.Certificate is null || probe.Netcd is { IsV3AuthEnabled: false };
            return isOpen && probe.HasV2Auth == true
                ? new(FindingLevel.Warning, OpenV3Warning.Problem, OpenV3Warning.Remedy)
                : new(
                    FindingLevel.Good,
                    $"v3 has {Pluralizer.Keys(keys.Count)} at revision {keys.Header.Revision}, "
                        + (isOpen ? "open to every client that can connect" : "which this certificate may read"));
        }
        catch (NetcdV3Exception refused) when (V3Probe.IsDenied(refused))
        {
            return new(FindingLevel.Good, "v3 keys require a login");
        }
    }

    /// <summary>While a store has no key, etcd's hash covers the records that its compaction has yet to remove.</summary>
    internal static bool IsEmptyBesideEtcd(IReadOnlyList<MemberProbeResult> voters) =>
        voters.All(static member => member.Metrics.V3Keys == 0) && voters.Any(static member => member.Netcd is null);

    /// <summary>Logs in even if a certificate or a guest may do all that the other checks need.</summary>
    private static async Task<Finding?> CheckLoginAsync(NetcdClientOptions cluster, MemberProbeResult probe)
    {
        try
        {
            await V3Probe.LoginAsync(cluster);
            return null;
        }
        catch (NetcdV3Exception refused) when (refused.Message.StartsWith("etcdserver: authentication failed", StringComparison.Ordinal))
        {
            // If v2 has users, the name may be one of them.
            return new(
                probe.HasV2Auth == true ? FindingLevel.Warning : FindingLevel.Fault,
                $"v3 refuses user {cluster.UserName}: the name or the password is wrong",
                "Give those of v3's root, to check the alarms and hashes too.");
        }
    }

    /// <summary>Members report a downgrade from 3.6 on. It lasts until the last of those is replaced.</summary>
    private static async Task<IEnumerable<Finding>> CheckDowngradeAsync(NetcdClientOptions options, IEnumerable<MemberProbeResult> members)
    {
        var newer = members.FirstOrDefault(
            member => Version.TryParse(member.Version.Server, out var version) && EtcdFeatures.Of(version).HasStorageVersion);
        var status = newer is null ? null : await V3Probe.SendAsync(
            options with { Endpoints = [newer.Url] }, (client, stop) => client.Maintenance.StatusAsync(stop));
        return status?.DowngradeInfo is { Enabled: true, TargetVersion: var target }
            ?
            [
                new(
                    FindingLevel.Warning,
                    $"The downgrade to {SingleLine.Escape(target)} is not finished",
                    "It finishes when every member reports that version. See \"Downgrade\" in dialects.md."),
            ]
            : [];
    }

    /// <summary>Compares the hashes at a revision that all members have. They must be compacted alike.</summary>
    private static async Task<IEnumerable<Finding>> CheckHashesAsync(
        NetcdClientOptions options, IReadOnlyList<(string Name, MemberProbeResult Probe)> members)
    {
        var voters = members.Where(member => member.Probe.Metrics.IsLearner != true).ToArray();
        if (voters.Length < 2)
        {
            return [];
        }

        var newest = await HashAllAsync(revision: 0);
        var revision = newest.Min(hash => hash?.Header.Revision) ?? 0;
        var hashes = newest.All(hash => hash?.Header.Revision == revision) ? newest : await HashAllAsync(revision);
        var groups = voters.Zip(hashes).Where(pair => pair.Second is not null).GroupBy(pair => pair.Second!.CompactRevision)
            .MaxBy(comparable => comparable.Count())?.GroupBy(pair => pair.Second!.Hash, pair => pair.First.Name).ToArray() ?? [];
        var compared = voters.Length < members.Count ? "voters" : "members";
        return groups switch
        {
            [var all] when all.Count() == voters.Length =>
                [new(FindingLevel.Good, $"All {compared} have the same v3 hash at revision {revision}")],
            _ when groups.Length < 2 || IsEmptyBesideEtcd([.. voters.Select(static member => member.Probe)]) =>
                [new(FindingLevel.Warning, "Not all v3 hashes are compared: a member is down or compacting", "Run doctor again.")],
            _ =>
            [
                new(
                    FindingLevel.Fault,
                    $"The members have different v3 keys at revision {revision}: "
                        + string.Join("; ", groups.Select(group => $"hash {group.Key} at {string.Join(", ", group)}")),
                    "Save a snapshot of each. Then replace the minority: remove each member, and add it with an empty data directory.",
                    Alert.NetcdKeysDiffer),
            ],
        };

        Task<HashKVResponse?[]> HashAllAsync(long revision) => Task.WhenAll(voters.Select(member => V3Probe.SendAsync(
            options with { Endpoints = [member.Probe.Url] },
            (client, stop) => client.Maintenance.HashKVAsync(new HashKVRequest { Revision = revision }, stop))));
    }
}
