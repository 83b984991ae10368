using System.Diagnostics;
using Netcd.Client;
using Netcd.Client.Members;

namespace Netcd.Ctl.Diagnosis;

/// <summary>A sample of one member's counters.</summary>
internal sealed record MemberSample(
    DateTimeOffset At, string? Leader, ulong Writes, ulong Reads, ulong Watchers, TimeSpan Latency)
{
    private static readonly string[] WriteCounters =
    [
        "setsSuccess", "createSuccess", "updateSuccess", "deleteSuccess", "compareAndSwapSuccess", "compareAndDeleteSuccess",
    ];

    /// <summary>Takes a sample. Returns null if the member does not respond.</summary>
    public static async Task<MemberSample?> ReadAsync(NetcdClientOptions options, ClusterMember member)
    {
        foreach (var url in member.Endpoints)
        {
            try
            {
                using var client = new NetcdClient(options with { Endpoints = [url] });
                var clock = Stopwatch.StartNew();
                var counters = await client.Statistics.GetStoreCountersAsync().ConfigureAwait(false);
                var time = clock.Elapsed;
                return new MemberSample(
                    DateTimeOffset.UtcNow,
                    await LeaderAsync(client).ConfigureAwait(false),
                    WriteCounters.Aggregate(0UL, (sum, name) => sum + counters.GetValueOrDefault(name)),
                    counters.GetValueOrDefault("getsSuccess") + counters.GetValueOrDefault("getsFail"),
                    counters.GetValueOrDefault("watchers"),
                    time);
            }
            catch (NetcdException)
            {
                // Try the member's next URL.
            }
        }

        return null;
    }

    /// <summary>Returns the ID of the leader that the member knows; null if there is none.</summary>
    private static async Task<string?> LeaderAsync(NetcdClient client)
    {
        try
        {
            return (await client.Members.GetLeaderAsync().ConfigureAwait(false)).Id;
        }
        catch (NetcdException)
        {
            return null; // The member just responded, so the cluster has no leader.
        }
    }
}
