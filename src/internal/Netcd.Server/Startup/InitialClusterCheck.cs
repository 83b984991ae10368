using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Validates --initial-cluster for bootstrapping or joining. Errors use etcd's text, followed by advice.</summary>
internal static class InitialClusterCheck
{
    /// <summary>Returns this member's entry, after the checks that apply to both bootstrapping and joining.</summary>
    public static InitialMember GetLocalMember(MemberOptions options)
    {
        var own = options.InitialCluster.FirstOrDefault(initialMember => initialMember.Name == options.Name)
            ?? throw new MemberStartException(
                $"couldn't find local name \"{options.Name}\" in the initial cluster configuration; "
                + $"add it to --initial-cluster ({Format(options)}) or correct --name");
        var urls = options.InitialCluster.SelectMany(initialMember => initialMember.PeerUrls).ToArray();
        return urls.Distinct(StringComparer.Ordinal).Count() == urls.Length
            ? own
            : throw new MemberStartException(
                $"initial cluster {Format(options)} has duplicate url; give each member peer URLs of its own in "
                + "--initial-cluster");
    }

    /// <summary>Checks, when bootstrapping, that this member's entry matches its advertised peer URLs.</summary>
    public static void RequireAdvertised(MemberOptions options, InitialMember own)
    {
        if (options.AdvertisePeerUrls is { } advertised && !PeerUrlSets.AreSame(own.PeerUrls, advertised))
        {
            var wanted = string.Join(',', advertised.Select(url => $"{own.Name}={url}"));
            throw new MemberStartException(
                $"--initial-cluster must include {wanted} given --initial-advertise-peer-urls="
                + $"{string.Join(',', advertised)}, but it is {Format(options)}; forgot to set --initial-cluster or "
                + "--initial-advertise-peer-urls?");
        }
    }

    /// <summary>Formats the initial cluster as a value of --initial-cluster.</summary>
    public static string Format(MemberOptions options) => string.Join(
        ',',
        options.InitialCluster.OrderBy(initialMember => initialMember.Name, StringComparer.Ordinal)
            .SelectMany(initialMember => initialMember.PeerUrls.Select(url => $"{initialMember.Name}={url}")));
}
