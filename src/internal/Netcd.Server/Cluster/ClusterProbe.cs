using Netcd.Disk;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Cluster;

/// <summary>Asks the peers of a starting member for their member lists.</summary>
/// <param name="getMembers">Returns the list at one peer URL; null without a response.</param>
internal sealed class ClusterProbe(Func<string, Task<RemoteCluster?>> getMembers)
{
    public ClusterProbe(IClusterInquiry inquiry, TimeSpan timeout, CancellationToken cancellationToken)
        : this(url => inquiry.GetMembersAsync(url, timeout, cancellationToken))
    {
    }

    /// <summary>Asks at all URLs at once.</summary>
    public async Task<MemberLists> AskAsync(IEnumerable<string> urls)
    {
        var responses = await Task.WhenAll(urls.Select(async url => (Url: url, Cluster: await getMembers(url))));
        return new([.. from response in responses where response.Cluster is not null select (response.Url, response.Cluster)]);
    }

    /// <summary>Asks at one URL after the other, until a list is the wanted one.</summary>
    public async Task<MemberLists> AskUntilAsync(IEnumerable<string> urls, Func<RemoteCluster, bool> isWanted)
    {
        var lists = new MemberLists([]);
        foreach (var url in urls.TakeWhile(_ => !lists.Clusters.Any(isWanted)))
        {
            lists = new([.. lists.Responses, .. (await AskAsync([url])).Responses]);
        }

        return lists;
    }

    /// <summary>Returns the lists of a member's own cluster. It also asks the peers that were added while the member was down.</summary>
    public async Task<MemberLists> AskClusterAsync(WalMetadata self, IReadOnlyList<string> urls) =>
        await AddLaterMembersAsync(await AskAsync(urls), self, urls);

    /// <summary>Does the same, given the responses at these URLs.</summary>
    public async Task<MemberLists> AddLaterMembersAsync(MemberLists responses, WalMetadata self, IReadOnlyList<string> urls)
    {
        var lists = responses.Of(self.Cluster);
        var added = lists.Listed.Where(member => member.Id != self.Member).SelectMany(static member => member.PeerUrls).Except(urls);
        return new([.. lists.Responses, .. (await AskAsync(added)).Of(self.Cluster).Responses]);
    }
}
