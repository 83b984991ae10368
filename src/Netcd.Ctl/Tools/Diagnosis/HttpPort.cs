using Netcd.Client;
using Netcd.Client.Members;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Finds a member's URL of <c>--listen-client-http-urls</c>. No member advertises it, so only the user can name it.</summary>
internal static class HttpPort
{
    /// <returns>The endpoint among those of the options; null if none is the member's.</returns>
    public static async Task<Uri?> FindAsync(NetcdClientOptions options, ClusterMember member)
    {
        foreach (var url in options.Endpoints.Except(member.Endpoints))
        {
            try
            {
                using var client = new NetcdClient(options with { Endpoints = [url] });
                if ((await client.Statistics.GetSelfAsync()).Id == member.Id)
                {
                    return url;
                }
            }
            catch (NetcdException)
            {
                // It is down, or serves no HTTP either.
            }
        }

        return null;
    }
}
