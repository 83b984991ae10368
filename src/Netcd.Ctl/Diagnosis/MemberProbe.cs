using Netcd.Client;

namespace Netcd.Ctl.Diagnosis;

/// <summary>Asks one member about itself.</summary>
internal static class MemberProbe
{
    /// <exception cref="NetcdException">It does not answer as a member does.</exception>
    public static async Task<ReachedMember> AskAsync(NetcdClientOptions options, Uri url)
    {
        var clock = default(DateReader);
        using var client = new NetcdClient(options with
        {
            Endpoints = [url],
            Wrap = sockets => clock = new DateReader(options.Wrap?.Invoke(sockets) ?? sockets),
        });
        var version = await client.Statistics.GetVersionAsync().ConfigureAwait(false);
        var isHealthy = await client.Statistics.IsHealthyAsync().ConfigureAwait(false);
        var hasSpaceAlarm = isHealthy && !await client.Statistics.IsHealthyAndAlarmFreeAsync().ConfigureAwait(false);
        var figures = MemberFigures.Read(await MetricsAsync(client).ConfigureAwait(false));
        return new ReachedMember(url, version, isHealthy, hasSpaceAlarm, clock?.Ahead, figures);
    }

    private static async Task<string> MetricsAsync(NetcdClient client)
    {
        try
        {
            return await client.Statistics.GetMetricsAsync().ConfigureAwait(false);
        }
        catch (NetcdException)
        {
            return ""; // An operator may keep /metrics to another port.
        }
    }
}
