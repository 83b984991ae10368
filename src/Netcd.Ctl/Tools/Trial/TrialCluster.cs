using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Diagnosis;

namespace Netcd.Ctl.Tools.Trial;

/// <summary>The cluster of a trial: its members as they respond, and a client.</summary>
internal sealed class TrialCluster : IDisposable
{
    private TrialCluster(NetcdClientOptions options, ulong id, TrialMember[] members)
    {
        (Options, Id, Members) = (options, id, members);
        Client = V3Clients.Open(options);
    }

    /// <summary>The endpoints, the certificates and the user of the command.</summary>
    public NetcdClientOptions Options { get; }

    /// <summary>The options for HTTP requests. A v3 user is no v2 user.</summary>
    public NetcdClientOptions GuestOptions => Options with { UserName = null };

    public NetcdV3Client Client { get; }

    public ulong Id { get; }

    /// <summary>All members, by name.</summary>
    public IReadOnlyList<TrialMember> Members { get; }

    public IReadOnlyList<TrialMember> Voters => [.. Members.Where(static member => !member.Entry.IsLearner)];

    public IReadOnlyList<TrialMember> Learners => [.. Members.Where(static member => member.Entry.IsLearner)];

    /// <exception cref="CommandException">No endpoint lists the members.</exception>
    public static async Task<TrialCluster> OpenAsync(NetcdClientOptions options)
    {
        var guest = options with { UserName = null };
        var list = await V3Probe.SendAsync(options, static (client, stop) => client.Members.ListAsync(new MemberListRequest(), stop))
            ?? throw await ExplainSilenceAsync(guest);
        var members = await Task.WhenAll(list.Members.Select(entry => TrialMember.ProbeAsync(guest, entry)));
        return new TrialCluster(options, list.Header.ClusterId, [.. members.OrderBy(static member => member.Name, StringComparer.Ordinal)]);
    }

    /// <summary>Creates a v3 client for one member that responds.</summary>
    public NetcdV3Client Connect(MemberProbeResult member) => V3Clients.Open(Options with { Endpoints = [member.Url] });

    /// <summary>Returns whether every voter responds to the v2 API, if only with a demand for a login.</summary>
    public bool ServesV2() => Voters.All(static voter => voter.Probe?.HasV2Auth is not null);

    /// <exception cref="CommandException">The member with the learner's name has a vote.</exception>
    public void RequireNoVoter(string name)
    {
        if (Voters.FirstOrDefault(voter => voter.Entry.Name == name) is { } voter)
        {
            throw TrialCommands.Refusal(
                $"member {name} is a voter, which this command leaves alone. If the learner was promoted by mistake, the command "
                + $"\"etcdctl member remove {voter.Id}\" takes it out of the cluster");
        }
    }

    public void Dispose() => Client.Dispose();

    private static async Task<CommandException> ExplainSilenceAsync(NetcdClientOptions options)
    {
        var url = options.Endpoints[0];
        try
        {
            using var client = new NetcdClient(options with { Endpoints = [url] });
            await client.Statistics.GetVersionAsync();
            return TrialCommands.Refusal(
                $"{url.OriginalString} does not list the members over v3. Give --endpoints with a voter of etcd 3.4 or later");
        }
        catch (NetcdException problem)
        {
            var finding = await EndpointDiagnosis.ExplainAsync(options, url, problem);
            return TrialCommands.Refusal($"{finding.Text}. {finding.Advice}".TrimEnd('.', ' '), problem);
        }
    }
}
