using System.Buffers;
using System.Text;
using Netcd.GoText;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.V2.Statistics;
using Netcd.Transport.Statistics;

namespace Netcd.Api.V2.Stats;

/// <summary>Writes the body of <c>/v2/stats/self</c>.</summary>
internal static class SelfStatsJson
{
    private const long NsPerTick = 100;

    /// <summary>Writes the statistics with times in <paramref name="zone"/>. etcd uses its local time zone.</summary>
    public static void Write(IBufferWriter<byte> output, SelfStatistics statistics, TimeZoneInfo zone)
    {
        var json = new GoJsonWriter(output);
        json.Raw("{\"name\":"u8);
        json.Text(statistics.Name);
        json.Raw(",\"id\":"u8);
        json.Text(statistics.Id.ToString());
        json.Raw(",\"state\":"u8);
        json.Text(NameOf(statistics.Role));
        json.Raw(",\"startTime\":"u8);
        json.Text(Format(statistics.StartTime, zone));
        json.Raw(",\"leaderInfo\":{\"leader\":"u8);
        json.Text(statistics.Leader == MemberId.None ? "" : statistics.Leader.ToString());
        json.Raw(",\"uptime\":"u8);
        json.Text(GoDuration.Format(statistics.LeaderUptime.Ticks * NsPerTick));
        json.Raw(",\"startTime\":"u8);
        json.Text(Format(statistics.LeaderStartTime, zone));
        json.Raw("}"u8);
        Write(ref json, "recv"u8, statistics.Received);
        Write(ref json, "send"u8, statistics.Sent);
        json.Raw("}"u8);
        json.Flush();
    }

    /// <summary>Returns etcd's name for a Raft role.</summary>
    public static string NameOf(RaftRole role) => role switch
    {
        RaftRole.Follower => "StateFollower",
        RaftRole.PreCandidate => "StatePreCandidate",
        RaftRole.Candidate => "StateCandidate",
        RaftRole.Leader => "StateLeader",
        _ => throw new ArgumentOutOfRangeException(nameof(role), role, "A role without a name."),
    };

    /// <summary>Writes the traffic in one direction. Like etcd, omits rates that are zero.</summary>
    private static void Write(ref GoJsonWriter json, ReadOnlySpan<byte> direction, AppendTraffic traffic)
    {
        json.Raw(",\""u8);
        json.Raw(direction);
        json.Raw("AppendRequestCnt\":"u8);
        json.Number(traffic.Count);
        var (messagesPerSecond, bytesPerSecond) = traffic.PerSecond();
        WriteRate(ref json, direction, "PkgRate\":"u8, messagesPerSecond);
        WriteRate(ref json, direction, "BandwidthRate\":"u8, bytesPerSecond);
    }

    private static void WriteRate(
        ref GoJsonWriter json, ReadOnlySpan<byte> direction, ReadOnlySpan<byte> suffix, double rate)
    {
        if (rate != 0)
        {
            json.Raw(",\""u8);
            json.Raw(direction);
            json.Raw(suffix);
            json.Raw(Encoding.ASCII.GetBytes(GoFloat.FormatJson(rate)));
        }
    }

    private static string Format(DateTimeOffset time, TimeZoneInfo zone) =>
        GoTime.Format((time.UtcTicks - DateTime.UnixEpoch.Ticks) * NsPerTick, zone);
}
