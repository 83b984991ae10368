using System.Globalization;
using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Tools.Diagnosis;

namespace Netcd.Ctl.Tools.Trial;

/// <summary>A member's entry in the member list, and what it reports.</summary>
/// <param name="Entry">Its entry.</param>
internal sealed record TrialMember(Member Entry)
{
    /// <summary>Its responses; null if there were none.</summary>
    public MemberProbeResult? Probe { get; private init; }

    /// <summary>Why it does not respond.</summary>
    public string Failure { get; private init; } = "it has never started";

    public string Id => Entry.ID.ToString("x", CultureInfo.InvariantCulture);

    public string Name => Entry.Name.Length > 0 ? Entry.Name : Id;

    public bool IsNetcd => Probe?.Netcd is not null;

    /// <summary>The etcd release that it is or reports; null if it does not respond.</summary>
    public Version? Release => Version.TryParse(Probe?.Version.Server.Split('-')[0], out var release) ? release : null;

    public static async Task<TrialMember> ProbeAsync(NetcdClientOptions options, Member entry)
    {
        var member = new TrialMember(entry);
        var listed = new ClusterMember(member.Id, entry.Name, entry.PeerURLs, entry.ClientURLs);
        foreach (var url in listed.Endpoints)
        {
            try
            {
                var probe = await MemberProbe.ProbeAsync(options, listed, url);
                if ((probe.MemberId ?? member.Id) == member.Id)
                {
                    return member with { Probe = probe };
                }

                member = member with { Failure = $"member {probe.MemberId} responds at its client URL {url.OriginalString}" };
            }
            catch (NetcdException problem)
            {
                member = member with { Failure = (await EndpointDiagnosis.ExplainAsync(options, url, problem)).Text };
            }
        }

        return member;
    }
}
