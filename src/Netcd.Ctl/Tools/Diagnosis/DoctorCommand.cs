using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Client.Statistics;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Findings;
using Netcd.Raft;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>The <c>doctor</c> command, which diagnoses a cluster and suggests fixes. It changes nothing.</summary>
internal static class DoctorCommand
{
    public static Command Command { get; } = new("doctor", "diagnose cluster problems and suggest fixes")
    {
        Arguments = "[key]",
        Description = "The key is one that the user of --user should be able to read.",
        Flags =
        [
            new(FlagKind.Switch, "production", "also check the checklist of production.md; an unmet item is a fault"),
            .. ArchiveFlags.Source,
        ],
        IsEtcdctlCommand = false,
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        var key = call.Arguments.Count > 0 ? V2KeyInvocation.KeyOf(call) : null;
        ArchiveFlags.ApplyVariables(call);
        var options = V2Session.OptionsOf(call);
        List<Finding> findings = [.. CertificateDiagnosis.CheckClient(options)];
        var (seeds, unreachable) = await ProbeEndpointsAsync(options);
        var hasBackup = call.Flags.IsGiven("backup-url");
        BackupOwner? owner = null;
        if (seeds.Count == 0)
        {
            findings.AddRange(unreachable.Select(endpoint => endpoint.Finding));
        }
        else
        {
            // Clients skip an unreachable endpoint, so it is only a warning. Do not report the defaults, whose second is a rarely used
            // legacy port, or member URLs, which are reported with their member.
            findings.AddRange(unreachable
                .Where(endpoint => EndpointList.IsGiven(call)
                    && !seeds[0].Members.SelectMany(member => member.Endpoints).Contains(endpoint.Url))
                .Select(endpoint => endpoint.Finding with { Level = FindingLevel.Warning }));
            findings.AddRange(seeds.Skip(1).Where(seed => !seed.IsSameClusterAs(seeds[0])).Select(ForeignClusterFinding));
            findings.AddRange(DuplicateDiagnosis.CheckEndpoints(seeds));
            findings.AddRange(await LoginCheck.CheckAsync(options, seeds[0].Url, key));
            var members = await CheckMembersAsync(options, seeds, findings);
            findings.AddRange(call.Flags.Switch("production") ? await ProductionDiagnosis.CheckAsync(options, members) : []);
            owner = hasBackup ? await BackupOwner.ReadAsync(options with { Endpoints = [seeds[0].Url] }, members) : null;
        }

        findings.AddRange(hasBackup ? await StatusCommand.DiagnoseAsync(call, span => owner?.Check(span) ?? []) : []);
        return DoctorReport.Print(
            call, [.. findings.Select(found => found.Level == FindingLevel.Good ? found : Explained(found))]);

        Finding Explained(Finding finding) => finding with { Text = call.PasswordHint.Explain(finding.Text) };
    }

    /// <summary>Probes each endpoint for the cluster behind it.</summary>
    private static async Task<(List<SeedEndpoint> Entrances, List<(Uri Url, Finding Finding)> Silent)> ProbeEndpointsAsync(
        NetcdClientOptions options)
    {
        var responses = await Task.WhenAll(options.Endpoints.Select(endpoint => ProbeEndpointAsync(options, endpoint)));
        return (
            [.. responses.Select(response => response.Entrance).OfType<SeedEndpoint>()],
            [.. responses.Select((response, index) => (options.Endpoints[index], response.Silent!)).Where(
                response => response.Item2 is not null)]);
    }

    /// <summary>Probes one endpoint. Returns what it reports, or a finding that says why it is unreachable.</summary>
    private static async Task<(SeedEndpoint? Entrance, Finding? Silent)> ProbeEndpointAsync(NetcdClientOptions options, Uri endpoint)
    {
        try
        {
            return (await SeedEndpoint.ProbeAsync(options, endpoint), null);
        }
        catch (NetcdException problem)
        {
            return (null, await EndpointDiagnosis.ExplainAsync(options, endpoint, problem));
        }
        catch (CommandException refusal) when (options.Endpoints.Count > 1 && V3MemberList.IsFromLearner(refusal))
        {
            return (null, new(FindingLevel.Fault, $"{endpoint.OriginalString} is a learner, which lists no members", "Give a voter too."));
        }
    }

    private static Finding ForeignClusterFinding(SeedEndpoint seed) => new(
        FindingLevel.Fault,
        $"{seed.Url.OriginalString} belongs to another cluster than the endpoints before it",
        "Give endpoints of one cluster. If it should be one, a member was started with --initial-cluster-state new by "
            + "mistake: move its data directory away, run member add for it, and start it with the values that this prints. If a majority "
            + "has lost its data, \"netcdctl recover\" shows first what each side has.");

    private static async Task<List<ExaminedMember>> CheckMembersAsync(
        NetcdClientOptions options, List<SeedEndpoint> seeds, List<Finding> findings)
    {
        var members = seeds[0].Members;
        var examined = await new MemberSearch(options, seeds).RunAsync();
        MemberProbeResult[] reached = [.. examined.Select(member => member.Response).OfType<MemberProbeResult>()];

        // The v2 member list of an etcd does not mark learners.
        var learners = reached.Where(member => member.Metrics.IsLearner == true).Select(member => member.MemberId).OfType<string>();
        var seed = seeds[0] with { Learners = [.. seeds[0].Learners.Union(learners)] };
        MemberSearch.Result[] voters = [.. examined.Where((_, position) => IsVoter(members[position], seed))];
        var largest = await PrefixDiagnosis.FindLargestAsync(options, reached);
        var cluster = new ClusterFacts(
            reached.FirstOrDefault(member => member.Metrics.IsLeader == true)?.Metrics.CommitIndex,
            AreVotersEtcds: voters.All(voter => voter.Response is { IsProgramKnown: true, Netcd: null }),
            new SpaceAdvice(reached, largest.Sizes));
        var checks = await Task.WhenAll(members.Zip(examined, (member, found) => CheckMemberAsync(options, member, found, seed, cluster)));
        findings.AddRange(checks.SelectMany(check => check));
        findings.AddRange(HistoryDiagnosis.Check(members, examined.Select(member => member.Response?.Metrics)));
        findings.AddRange(DuplicateDiagnosis.CheckReports(members, [.. examined.Select(member => member.Response?.Metrics)]));
        findings.AddRange(DifferenceDiagnosis.Check(members, examined.Select(member => member.Response?.Metrics)));

        // A learner never campaigns, so it reports its last leader for ever.
        findings.Add(CheckQuorum(
            [.. voters.Select(voter => voter.IsHealthy)],
            hasLeader: voters.Any(voter => voter.Response?.Metrics.HasLeader == true),
            isAnyDown: examined.Any(member => member is { Response: null, IsHealthy: false })));

        var isTrial = MixedClusterDiagnosis.IsTrial(reached);
        string[] versions =
        [
            .. reached.Where(member => member.IsProgramKnown && !(isTrial && member.Netcd is not null))
                .Select(member => member.VersionText).Distinct(),
        ];
        if (versions.Length > 1)
        {
            findings.Add(new(
                FindingLevel.Warning,
                $"The members have different versions: {string.Join(", ", versions)}",
                "Fine during an upgrade; finish it, since the cluster is limited to the features of its oldest member."));
        }

        (string Name, MemberProbeResult Probe)[] named =
        [
            .. members.Zip(examined).Where(pair => pair.Second.Response is not null)
                .Select(pair => (MemberDiagnosis.NameOf(pair.First), pair.Second.Response!)), // Just filtered.
        ];
        findings.AddRange(named.SelectMany(member => DifferenceDiagnosis.CheckLearner(member.Name, member.Probe.Metrics, members)));
        findings.AddRange(MixedClusterDiagnosis.Check(reached));
        findings.AddRange(SettingsDiagnosis.Check(named));
        findings.AddRange(BackupDiagnosis.Check(
            [.. examined.Select(member => member.Response?.Metrics).OfType<MemberHealthMetrics>()],
            cluster.CommitIndex - MemberDiagnosis.StandbyLagMax));
        findings.AddRange(V2Diagnosis.Check([.. reached.Select(member => member.Netcd).OfType<NetcdInfo>()]));
        findings.AddRange(await V3Diagnosis.CheckAsync(options, [.. named.Where(member => member.Probe.ServesV3)], cluster.Space));
        findings.AddRange(PrefixDiagnosis.CheckQuotas(reached.Select(member => member.Metrics)));
        findings.AddRange(largest.Findings);
        return [.. members.Zip(examined, (member, result) => new ExaminedMember(member, IsVoter(member, seed), result.Response))];
    }

    private static async Task<List<Finding>> CheckMemberAsync(
        NetcdClientOptions options, ClusterMember member, MemberSearch.Result found, SeedEndpoint seed, ClusterFacts cluster)
    {
        List<Finding> findings = [.. MemberDiagnosis.CheckEntry(member, IsVoter(member, seed), seed.Members), .. found.Findings];
        if (found.Response is { } response)
        {
            findings.AddRange(MemberDiagnosis.CheckProbe(member, response, cluster));
            findings.AddRange(GuardDiagnosis.Check(MemberDiagnosis.NameOf(member), response.Metrics));
            findings.AddRange(BackupDiagnosis.CheckMember(MemberDiagnosis.NameOf(member), response.Metrics));
            findings.AddRange(await CertificateDiagnosis.CheckMemberAsync(options, MemberDiagnosis.NameOf(member), response));
        }

        return findings;
    }

    private static bool IsVoter(ClusterMember member, SeedEndpoint seed) => !seed.Learners.Contains(member.Id);

    /// <param name="voters">Whether each voter is healthy; null if it was not checked.</param>
    /// <param name="hasLeader">Whether a voter reports one. An alarm or a full disk makes members unhealthy all the same.</param>
    /// <param name="isAnyDown">Whether a member does not respond.</param>
    private static Finding CheckQuorum(bool?[] voters, bool hasLeader, bool isAnyDown)
    {
        var members = voters.Length;
        var healthy = voters.Count(isHealthy => isHealthy == true);
        var majority = Majority.Of(members);
        var unknown = voters.Count(isHealthy => isHealthy is null);
        if (unknown > 0 && healthy + unknown >= majority)
        {
            return new(
                FindingLevel.Warning, $"{healthy} of {members} members are healthy, and {unknown} not checked; writes need {majority}");
        }

        return healthy < majority
            ? new(
                FindingLevel.Fault,
                $"{healthy} of {members} members are healthy; writes need {majority}",
                hasLeader ? "A member reports a leader, so a quorum runs. The other findings name the cause, and what to do."
                    : "Start the others. If they are lost for good, run \"netcdctl recover\".",
                hasLeader ? null : Alert.NetcdNoLeader)
            : new(
                healthy == members ? FindingLevel.Good : FindingLevel.Warning,
                $"{healthy} of {members} members are healthy; {healthy - majority} more may fail",
                healthy == members ? "" : "Start the missing ones, or replace them.",
                healthy < members && isAnyDown ? Alert.NetcdMemberDown : null);
    }
}
