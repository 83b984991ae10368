using Netcd.Client;

namespace Netcd.Ctl.Diagnosis;

/// <summary>Queries one member's version, health, clock and metrics.</summary>
internal static class MemberProbe
{
    /// <exception cref="NetcdException">The endpoint does not respond like a member.</exception>
    public static async Task<MemberProbeResult> ProbeAsync(NetcdClientOptions options, Uri url)
    {
        var clock = default(ClockSkewHandler);
        using var client = new NetcdClient(options with
        {
            Endpoints = [url],
            Wrap = sockets => clock = new ClockSkewHandler(options.Wrap?.Invoke(sockets) ?? sockets),
        });
        var version = await client.Statistics.GetVersionAsync().ConfigureAwait(false);
        var isHealthy = await client.Statistics.IsHealthyAsync().ConfigureAwait(false);
        var hasSpaceAlarm = isHealthy && !await client.Statistics.IsHealthyAndAlarmFreeAsync().ConfigureAwait(false);

        // An operator may serve /metrics on another port, and a proxy may pass only etcd's paths.
        var metrics = MemberHealthMetrics.Parse(await OptionalAsync(client.Statistics.GetMetricsAsync()).ConfigureAwait(false) ?? "");
        var netcd = await OptionalAsync(client.Statistics.GetNetcdInfoAsync()).ConfigureAwait(false);
        var hasV2Auth = await OptionalAsync(client.Auth.IsEnabledAsync()).ConfigureAwait(false);
        return new MemberProbeResult(url, version, isHealthy, hasSpaceAlarm, clock?.Skew, metrics) { Netcd = netcd, HasV2Auth = hasV2Auth };
    }

    private static async Task<T?> OptionalAsync<T>(Task<T> request)
    {
        try
        {
            return await request.ConfigureAwait(false);
        }
        catch (NetcdException)
        {
            return default;
        }
    }
}
