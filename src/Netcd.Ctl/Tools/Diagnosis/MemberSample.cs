using System.Diagnostics;
using System.Net;
using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Client.Statistics;
using Netcd.Ctl.Connections;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>A sample of one member's counters. Those of v2 are null if it does not serve v2; those of v3 are in its metrics.</summary>
internal sealed record MemberSample(
    TimeSpan At, string? Leader, double? Writes, double? Reads, double? Watchers, TimeSpan Latency, MemberHealthMetrics Metrics)
{
    private static readonly string[] WriteCounters =
    [
        "setsSuccess", "createSuccess", "updateSuccess", "deleteSuccess", "compareAndSwapSuccess", "compareAndDeleteSuccess",
    ];

    /// <summary>Empty for an etcd.</summary>
    public IReadOnlyList<ClientActivity> Clients { get; private init; } = [];

    /// <summary>Whether the member shows its clients only to root, which the caller is not.</summary>
    public bool HidesClients { get; private init; }

    private static TimeSpan MonotonicNow => Stopwatch.GetElapsedTime(startingTimestamp: 0);

    /// <summary>Takes a sample. Returns null if the member does not respond.</summary>
    public static async Task<MemberSample?> ReadAsync(NetcdClientOptions options, ClusterMember member)
    {
        foreach (var url in member.Endpoints)
        {
            try
            {
                return await ReadAsync(options, member, url);
            }
            catch (NetcdException)
            {
                // Try the member's next URL.
            }
        }

        return null;
    }

    private static async Task<MemberSample> ReadAsync(NetcdClientOptions options, ClusterMember member, Uri url)
    {
        try
        {
            return await ReadHttpAsync(options, member, url);
        }
        catch (NetcdException problem) when (GrpcPort.IsHttpMissing(problem))
        {
            if (await HttpPort.FindAsync(options, member) is { } http)
            {
                return await ReadHttpAsync(options, member, http);
            }

            var clock = Stopwatch.StartNew();
            if (await GrpcPort.ProbeAsync(options with { Endpoints = [url] }, problem) is not { } port)
            {
                throw;
            }

            var metrics = MemberProbe.MetricsOf(port.Status);
            return new(MonotonicNow, LeaderOf(member, metrics), Writes: null, Reads: null, Watchers: null, clock.Elapsed, metrics);
        }
    }

    private static async Task<MemberSample> ReadHttpAsync(NetcdClientOptions options, ClusterMember member, Uri url)
    {
        using var client = new NetcdClient(options with { Endpoints = [url] });
        var clock = Stopwatch.StartNew();
        var counters = await IfServedAsync(client.Statistics.GetStoreCountersAsync());
        var time = clock.Elapsed;
        var metrics = MemberHealthMetrics.Parse(
            await IfServedAsync(client.Statistics.GetMetricsAsync()) ?? "");
        if (counters is null && metrics.HasLeader is null)
        {
            await client.Statistics.GetVersionAsync(); // Throws if the port serves no HTTP at all.
        }

        var clients = await ReadClientsAsync(client);
        return new MemberSample(
            MonotonicNow,
            counters is not null ? await LeaderAsync(client) : LeaderOf(member, metrics),
            Sum(WriteCounters), Sum("getsSuccess", "getsFail"), Sum("watchers"), time, metrics)
        {
            Clients = clients ?? [],
            HidesClients = clients is null,
        };

        double? Sum(params string[] names) => counters is null ? null : names.Sum(name => (double)counters.GetValueOrDefault(name));
    }

    /// <summary>Returns null if the caller may not see them.</summary>
    private static async Task<IReadOnlyList<ClientActivity>?> ReadClientsAsync(NetcdClient client)
    {
        try
        {
            return await client.Statistics.GetClientsAsync();
        }
        catch (NetcdException refused)
        {
            return refused.StatusCode == HttpStatusCode.Unauthorized ? null : [];
        }
    }

    private static string? LeaderOf(ClusterMember member, MemberHealthMetrics metrics) =>
        metrics.IsLeader == true ? member.Id : metrics.HasLeader == false ? null : "another";

    private static async Task<T?> IfServedAsync<T>(Task<T> request)
        where T : class
    {
        try
        {
            return await request;
        }
        catch (NetcdException refused) when (refused is not ClusterUnavailableException)
        {
            return null;
        }
    }

    /// <summary>Returns the ID of the leader that the member knows; null if there is none.</summary>
    private static async Task<string?> LeaderAsync(NetcdClient client)
    {
        try
        {
            return (await client.Members.GetLeaderAsync()).Id;
        }
        catch (NetcdException)
        {
            return null; // The member just responded, so the cluster has no leader.
        }
    }
}
