using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Client.Statistics;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Queries one member's version, health, clock and metrics.</summary>
internal static class MemberProbe
{
    /// <exception cref="NetcdException">The endpoint does not respond like a member.</exception>
    public static async Task<MemberProbeResult> ProbeAsync(NetcdClientOptions options, ClusterMember member, Uri url)
    {
        try
        {
            return await ProbeHttpAsync(options, url);
        }
        catch (NetcdException problem)
        {
            if (await GrpcPort.ProbeAsync(options with { Endpoints = [url] }, problem) is not { } port)
            {
                throw;
            }

            if (await HttpPort.FindAsync(options, member) is { } http)
            {
                return await ProbeHttpAsync(options, http) with { Url = url };
            }

            // The v3 checks report the alarms.
            var version = new VersionAnswer(port.Status?.Version ?? "unknown", Cluster: "");
            var metrics = MetricsOf(port.Status);
            return new(url, version, port.IsHealthy, HasSpaceAlarm: false, ClockSkew: null, metrics)
            {
                MemberId = metrics.MemberId,
                IsGrpcOnly = true,
            };
        }
    }

    public static MemberHealthMetrics MetricsOf(StatusResponse? status) =>
        status is null ? new() : MemberHealthMetrics.Of(status.Header.MemberId, status.Leader, status.IsLearner, status.DbSize);

    private static async Task<MemberProbeResult> ProbeHttpAsync(NetcdClientOptions options, Uri url)
    {
        var clock = default(ClockSkewHandler);
        using var client = new NetcdClient(options with
        {
            Endpoints = [url],
            Wrap = sockets => clock = new ClockSkewHandler(options.Wrap?.Invoke(sockets) ?? sockets),
        });
        var version = await client.Statistics.GetVersionAsync();
        var isHealthy = await client.Statistics.IsHealthyAsync();
        var hasSpaceAlarm = isHealthy && !await client.Statistics.IsHealthyAndAlarmFreeAsync();

        // An operator may serve /metrics on another port, and a proxy may pass only etcd's paths.
        var metrics = MemberHealthMetrics.Parse(await OptionalAsync(client.Statistics.GetMetricsAsync()) ?? "");
        var program = client.Statistics.GetNetcdInfoAsync();
        var netcd = await OptionalAsync(program);
        var v2Auth = client.Auth.IsEnabledAsync();
        var hasV2Auth = await OptionalAsync(v2Auth);
        return new MemberProbeResult(url, version, isHealthy, hasSpaceAlarm, clock?.Skew, metrics)
        {
            MemberId = metrics.MemberId ?? (await OptionalAsync(client.Statistics.GetSelfAsync()))?.Id ?? await ReadV3IdAsync(options, url),
            Netcd = netcd,
            IsProgramKnown = program.IsCompletedSuccessfully,
            HasV2Auth = v2Auth.IsCompletedSuccessfully ? hasV2Auth : null,
        };
    }

    private static async Task<string?> ReadV3IdAsync(NetcdClientOptions options, Uri url)
    {
        try
        {
            return (await V3MemberList.ReadAsync(options with { Endpoints = [url] }))?.Self.Id;
        }
        catch (CommandException)
        {
            return null; // It demands a login, which the checks of v3 report.
        }
    }

    private static async Task<T?> OptionalAsync<T>(Task<T> request)
    {
        try
        {
            return await request;
        }
        catch (NetcdException)
        {
            return default;
        }
    }
}
