using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Keys;
using Netcd.Ctl.Users;

namespace Netcd.Ctl.Diagnosis;

/// <summary><c>doctor</c>: looks for what is wrong with a cluster, and says what to do next. It changes nothing.</summary>
internal static class Doctor
{
    private static readonly TimeSpan CertificateTimeMin = TimeSpan.FromDays(30);

    public static Command Command { get; } = new("doctor", "look for what is wrong with the cluster, and say what to do")
    {
        Arguments = "[key]",
        Description = "The key is one that the user of --username should be able to read.",
        IsOfEtcdctl = false,
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        var key = call.Arguments.Count > 0 ? KeyInvocation.KeyOf(call) : null;
        var findings = new List<Finding>();
        var options = Cluster.OptionsOf(call);
        var (entrances, silent) = await EnterAsync(options).ConfigureAwait(false);
        if (entrances.Count == 0)
        {
            findings.AddRange(silent.Select(endpoint => endpoint.Finding));
        }
        else
        {
            // Clients pass over an endpoint that is gone. The second one of the default is an old port that few use, and those of
            // members are told with the member.
            findings.AddRange(silent
                .Where(endpoint => EndpointList.IsGiven(call) && !entrances[0].Members.SelectMany(member => member.Endpoints).Contains(endpoint.Url))
                .Select(endpoint => endpoint.Finding with { Level = FindingLevel.Warning }));
            findings.AddRange(entrances.Skip(1).Where(entrance => !entrance.IsOfOneClusterWith(entrances[0])).Select(StrangerAmong));
            findings.AddRange(await LoginCheck.CheckAsync(options, entrances[0].Url, key).ConfigureAwait(false));
            await ExamineAsync(options, entrances, findings).ConfigureAwait(false);
        }

        return Report.Print(call, findings);
    }

    /// <summary>Asks at each endpoint for the cluster behind it.</summary>
    private static async Task<(List<Entrance> Entrances, List<(Uri Url, Finding Finding)> Silent)> EnterAsync(NetcdClientOptions options)
    {
        var answers = await Task.WhenAll(options.Endpoints.Select(endpoint => EnterOneAsync(options, endpoint))).ConfigureAwait(false);
        return (
            [.. answers.Select(answer => answer.Entrance).OfType<Entrance>()],
            [.. answers.Select((answer, place) => (options.Endpoints[place], answer.Silent!)).Where(answer => answer.Item2 is not null)]);
    }

    /// <summary>The entrance, or why there is none.</summary>
    private static async Task<(Entrance? Entrance, Finding? Silent)> EnterOneAsync(NetcdClientOptions options, Uri endpoint)
    {
        try
        {
            return (await Entrance.AskAsync(options, endpoint).ConfigureAwait(false), null);
        }
        catch (NetcdException problem)
        {
            return (null, await EndpointCheck.ExplainAsync(options, endpoint, problem).ConfigureAwait(false));
        }
    }

    private static Finding StrangerAmong(Entrance entrance) => new(
        FindingLevel.Fault,
        $"{entrance.Url.OriginalString} belongs to another cluster than the endpoints before it",
        "Give endpoints of one cluster. If it should be one, a member was started with --initial-cluster-state new by "
            + "mistake: remove its data directory and let it join with existing.");

    private static async Task ExamineAsync(NetcdClientOptions options, List<Entrance> entrances, List<Finding> findings)
    {
        var members = entrances[0].Members;
        var examined = await Task.WhenAll(members.Select(member => ExamineOneAsync(options, member, entrances))).ConfigureAwait(false);
        findings.AddRange(examined.SelectMany(member => member.Findings));
        ReachedMember[] reached = [.. examined.Select(member => member.Answer).OfType<ReachedMember>()];

        bool[] voters = [.. members.Zip(examined).Where(pair => HasVote(pair.First, entrances[0])).Select(pair => pair.Second.Answer is { IsHealthy: true })];
        findings.Add(CheckQuorum(voters.Length, voters.Count(isHealthy => isHealthy)));
        if (reached.Select(member => member.VersionText).Distinct().Count() > 1)
        {
            findings.Add(new(
                FindingLevel.Warning,
                $"The members have different versions: {string.Join(", ", reached.Select(member => member.VersionText).Distinct())}",
                "Fine during an upgrade; finish it, since the cluster does what its oldest member can."));
        }

        if (reached.Any(member => member.HasOpenV3))
        {
            findings.Add(new(FindingLevel.Warning, OpenV3Warning.Problem, OpenV3Warning.Remedy));
        }
    }

    private static async Task<(ReachedMember? Answer, List<Finding> Findings)> ExamineOneAsync(
        NetcdClientOptions options, ClusterMember member, List<Entrance> entrances)
    {
        List<Finding> findings = [.. MemberChecks.OfEntry(member, HasVote(member, entrances[0]), entrances[0].Members)];
        var answer = await ReachAsync(options, member, entrances, findings).ConfigureAwait(false);
        if (answer is not null)
        {
            findings.AddRange(MemberChecks.OfAnswer(member, answer));
            await CheckCertificateAsync(options, member, answer.Url, findings).ConfigureAwait(false);
        }

        return (answer, findings);
    }

    private static bool HasVote(ClusterMember member, Entrance entrance) => !entrance.Learners.Contains(member.Id);

    /// <summary>Asks a member where it says that clients reach it, or else at the endpoint that led to it.</summary>
    private static async Task<ReachedMember?> ReachAsync(
        NetcdClientOptions options, ClusterMember member, List<Entrance> entrances, List<Finding> findings)
    {
        var silent = new List<Finding>();
        foreach (var url in member.Endpoints)
        {
            try
            {
                var answer = await MemberProbe.AskAsync(options, url).ConfigureAwait(false);
                findings.AddRange(silent.Select(finding => finding with { Level = FindingLevel.Warning }));
                return answer;
            }
            catch (NetcdException problem)
            {
                var finding = await EndpointCheck.ExplainAsync(options, url, problem).ConfigureAwait(false);
                silent.Add(finding with { Text = $"Member {MemberChecks.NameOf(member)}: {finding.Text}" });
            }
        }

        if (silent.Count == 0 || entrances.FirstOrDefault(entrance => entrance.Self.Id == member.Id) is not { } entrance)
        {
            findings.AddRange(silent);
            return null;
        }

        findings.Add(new(
            FindingLevel.Fault,
            $"Member {MemberChecks.NameOf(member)} answers at {entrance.Url.OriginalString}, but not where it sends clients: {string.Join(", ", member.ClientUrls)}",
            "Start it with --advertise-client-urls and a URL by which clients reach it."));
        return await AskAgainAsync(options, entrance.Url).ConfigureAwait(false);
    }

    private static async Task<ReachedMember?> AskAgainAsync(NetcdClientOptions options, Uri url)
    {
        try
        {
            return await MemberProbe.AskAsync(options, url).ConfigureAwait(false);
        }
        catch (NetcdException)
        {
            return null; // It went meanwhile.
        }
    }

    private static async Task CheckCertificateAsync(
        NetcdClientOptions options, ClusterMember member, Uri url, List<Finding> findings)
    {
        if (url.Scheme == "https" && await SeenCertificate.AtAsync(options, url).ConfigureAwait(false) is { } certificate
            && certificate.TimeLeft < CertificateTimeMin)
        {
            findings.Add(new(
                FindingLevel.Warning,
                $"The certificate of member {MemberChecks.NameOf(member)} ends in {Math.Max(0, (int)certificate.TimeLeft.TotalDays)} days",
                "Replace the file; netcd and etcd read it anew for each connection."));
        }
    }

    private static Finding CheckQuorum(int members, int healthy)
    {
        var majority = (members / 2) + 1;
        return healthy < majority
            ? new(
                FindingLevel.Fault,
                $"{healthy} of {members} members are well; writes need {majority}",
                "Start the others. If they are lost for good, restore one with --force-new-cluster.")
            : new(
                healthy == members ? FindingLevel.Good : FindingLevel.Warning,
                $"{healthy} of {members} members are well; {healthy - majority} more may fail",
                healthy == members ? "" : "Start the missing ones, or replace them.");
    }
}
