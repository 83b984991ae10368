using System.Net;
using System.Net.Sockets;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.GoText;
using Netcd.Server.Backup;
using Netcd.Server.Cluster;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Validates the membership flags of <c>snapshot restore</c>, with etcdutl's messages.</summary>
internal static class RestoredCluster
{
    /// <summary>Returns the members in the order of their IDs, which follow from the peer URLs and the token.</summary>
    /// <exception cref="CommandException">A flag is invalid, or the flags disagree.</exception>
    public static async Task<IReadOnlyList<RestoredMember>> ParseAsync(SnapshotRestoreOptions options)
    {
        var advertised = UrlsOf(options.PeerUrls.Split(','));
        RestoredMember[] members =
        [
            .. options.InitialCluster.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(part => part.Split('=', count: 2))
                .GroupBy(pair => pair[0], pair => pair.Length > 1 ? pair[1] : "").OrderBy(urls => urls.Key, StringComparer.Ordinal)
                .Select(urls => MemberOf(urls.Key, UrlsOf(urls), options.InitialClusterToken)),
        ];
        var own = members.FirstOrDefault(member => member.Name == options.Name)
            ?? throw V3Exit.Fail($"couldn't find local name \"{options.Name}\" in the initial cluster configuration");
        if (!own.PeerUrls.SequenceEqual(advertised) && !Enumerable.SequenceEqual(
            await ResolveAsync(own.PeerUrls), await ResolveAsync(advertised)))
        {
            var (listed, given) = (Format([own]), $"--initial-advertise-peer-urls={string.Join(',', advertised)}");
            throw V3Exit.Fail(own.PeerUrls.Except(advertised).Any()
                ? $"--initial-cluster has {listed} but missing from {given}"
                : $"--initial-advertise-peer-urls has \"{string.Join(',', advertised.Except(own.PeerUrls))}\" but missing from "
                    + $"--initial-cluster={Format(members)}");
        }

        return members.SelectMany(member => member.PeerUrls).CountBy(url => url).Any(url => url.Value > 1)
            ? throw V3Exit.Fail($"initial cluster {Format(members)} has duplicate url")
            : [.. members.OrderBy(member => member.Id.Value)];
    }

    private static RestoredMember MemberOf(string name, string[] urls, string token) =>
        new(name, urls) { Id = IdentityHash.OfInitialMember(urls, token), IsPublished = false };

    private static string Format(IEnumerable<RestoredMember> members) =>
        string.Join(',', members.SelectMany(member => member.PeerUrls.Select(url => $"{member.Name}={url}")));

    private static string[] UrlsOf(IEnumerable<string> urls) =>
    [
        .. urls.Select(url => url.Trim())
            .Select(url => GoUrl.ValidateMemberUrl(url) is { Length: > 0 } problem ? throw V3Exit.Fail(problem) : GoUrl.Canonical(url))
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>Replaces each host name with its address, because one flag may have the name and the other the address.</summary>
    private static async Task<IEnumerable<string>> ResolveAsync(IEnumerable<string> urls) =>
        (await Task.WhenAll(urls.Select(ResolveAsync))).Order(StringComparer.Ordinal);

    private static async Task<string> ResolveAsync(string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
        {
            return text;
        }

        try
        {
            var addresses = IPAddress.TryParse(url.IdnHost, out var literal)
                ? [literal]
                : await Dns.GetHostAddressesAsync(url.IdnHost);
            return $"{url.Scheme}://{addresses.MinBy(address => address.AddressFamily)}:{url.Port}";
        }
        catch (SocketException)
        {
            return text;
        }
    }
}
