using Netcd.Disk;
using Netcd.Server.Compatibility.Checking;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Check;

/// <summary>Asks the peer ports for the membership and the versions.</summary>
internal sealed class SwapProbe(WalMetadata identity, IPeerTls tls, TimeSpan electionTimeout, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <param name="stored">The members as the directory or the flags list them. Used as they are if none of them responds.</param>
    public async Task<ProbedMember[]> RunAsync(IReadOnlyList<ProbedMember> stored)
    {
        using var failures = new InquiryFailures();
        using var inquiry = new ClusterInquiry(electionTimeout, time, failures, tls);
        var urls = stored.SelectMany(static member => member.PeerUrls).Distinct().ToArray();
        var lists = await Task.WhenAll(urls.Select(url => inquiry.GetMembersAsync(url, Timeout, CancellationToken.None)));
        var strangers = urls.Where((_, position) => lists[position] is { } list && list.Id != identity.Cluster).ToArray();
        var members = lists.FirstOrDefault(list => list?.Id == identity.Cluster)?.Members
            .Select(static member => new ProbedMember(member.Id.ToString(), member.PeerUrls)
            {
                Name = member.Name,
                IsLearner = member.IsLearner,
            }) ?? stored.Where(static member => member.Id.Length > 0);
        return await Task.WhenAll(members.Select(member => AskAsync(member with { IsSelf = member.Id == identity.Member.ToString() })));

        async Task<ProbedMember> AskAsync(ProbedMember member)
        {
            foreach (var url in member.PeerUrls.Except(strangers))
            {
                if (await inquiry.GetVersionAsync(url, Timeout, CancellationToken.None) is { } reported
                    && EtcdVersion.TryParse(reported.Server, out var server))
                {
                    return member with
                    {
                        IsNetcd = await inquiry.GetStatusAsync(url, Timeout, CancellationToken.None) is [_, ..],
                        ServerVersion = server,
                        ClusterVersion = EtcdVersion.TryParse(reported.Cluster, out var cluster) ? cluster : null,
                    };
                }
            }

            var reasons = member.PeerUrls.Select(url => strangers.Contains(url) ? $"{url}: another cluster" : failures.ReasonFor(url));
            return member with { Failure = string.Join("; ", reasons) };
        }
    }
}
