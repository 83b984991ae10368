using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Ctl.Tools.Findings;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Finds each member of a cluster. A response counts for the member whose ID it has, whichever URL was asked.</summary>
/// <param name="options">The client options.</param>
/// <param name="seeds">The user's endpoints that respond. The first has the member list.</param>
internal sealed class MemberSearch(NetcdClientOptions options, IReadOnlyList<SeedEndpoint> seeds)
{
    private readonly IReadOnlyList<ClusterMember> _members = seeds[0].Members;

    /// <summary>Returns one result for each member, in the order of the list.</summary>
    public async Task<Result[]> RunAsync()
    {
        var asked = await Task.WhenAll(_members.Select(AskAsync));
        MemberProbeResult[] responses = [.. asked.Select(static result => result.Response).OfType<MemberProbeResult>()];
        return [.. _members.Zip(asked, (member, result) => Attribute(member, result, responses))];
    }

    private static bool IsOf(ClusterMember member, MemberProbeResult response) => (response.MemberId ?? member.Id) == member.Id;

    private Result Attribute(ClusterMember member, Result asked, MemberProbeResult[] responses)
    {
        if (asked.Response is not { } other || IsOf(member, other))
        {
            return asked;
        }

        // A load balancer may have led to this member when it was asked for another.
        if (responses.FirstOrDefault(response => response.MemberId == member.Id && member.Endpoints.Contains(response.Url)) is { } own)
        {
            return new(own, asked.Findings);
        }

        var (finding, isRunning) = MemberIdentityDiagnosis.Check(member, other, _members, responses);
        return new(Response: null, [.. asked.Findings, finding]) { IsHealthy = isRunning };
    }

    /// <summary>Asks at the member's advertised client URLs. Falls back to the user's endpoint that led to it.</summary>
    private async Task<Result> AskAsync(ClusterMember member)
    {
        var unreachable = new List<Finding>();
        MemberProbeResult? response = null;
        foreach (var url in member.Endpoints.TakeWhile(_ => response is null || !IsOf(member, response)))
        {
            try
            {
                response = await MemberProbe.ProbeAsync(options, member, url);
            }
            catch (NetcdException problem)
            {
                var finding = await EndpointDiagnosis.ExplainAsync(options, url, problem);
                unreachable.Add(finding with { Text = $"Member {MemberDiagnosis.NameOf(member)}: {finding.Text}" });
            }
        }

        var seed = seeds.FirstOrDefault(seed => seed.Self.Id == member.Id);
        if (response is not null)
        {
            var direct = IsOf(member, response) || seed is null ? null : await TryProbeAsync(member, seed.Url);
            return new(direct ?? response, [.. unreachable.Select(static finding => finding with { Level = FindingLevel.Warning })]);
        }

        if (unreachable.Count == 0 || seed is null)
        {
            return new(Response: null, unreachable);
        }

        var misdirects = new Finding(
            FindingLevel.Fault,
            $"Member {MemberDiagnosis.NameOf(member)} responds at {seed.Url.OriginalString}, but not where it sends "
                + $"clients: {string.Join(", ", member.ClientUrls)}",
            "Start it with --advertise-client-urls and a URL by which clients reach it.");
        return new(await TryProbeAsync(member, seed.Url), [misdirects]);
    }

    /// <summary>Returns null unless this very member responds.</summary>
    private async Task<MemberProbeResult?> TryProbeAsync(ClusterMember member, Uri url)
    {
        try
        {
            var response = await MemberProbe.ProbeAsync(options, member, url);
            return IsOf(member, response) ? response : null;
        }
        catch (NetcdException)
        {
            return null; // The member has gone down in the meantime.
        }
    }

    /// <param name="Response">The member's own response; null if there was none.</param>
    /// <param name="Findings">What is wrong with its URLs.</param>
    internal sealed record Result(MemberProbeResult? Response, IReadOnlyList<Finding> Findings)
    {
        /// <summary>Whether it counts toward the quorum; null if it was not checked, and its peers do not say.</summary>
        public bool? IsHealthy { get; init; } = Response is { IsHealthy: true };
    }
}
