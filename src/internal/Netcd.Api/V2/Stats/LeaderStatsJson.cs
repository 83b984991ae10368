using System.Buffers;
using System.Text;
using Netcd.GoText;
using Netcd.Server.V2.Statistics;
using Netcd.Transport.Statistics;

namespace Netcd.Api.V2.Stats;

/// <summary>Writes the body of <c>/v2/stats/leader</c>: append latency and counts for each follower.</summary>
internal static class LeaderStatsJson
{
    public static void Write(IBufferWriter<byte> output, LeaderStatistics statistics)
    {
        var json = new GoJsonWriter(output);
        json.Raw("{\"leader\":"u8);
        json.Text(statistics.Leader.ToString());
        json.Raw(",\"followers\":{"u8);
        var separator = ""u8;

        // Go sorts map keys as strings.
        foreach (var follower in statistics.Followers.OrderBy(follower => follower.Member.ToString(), StringComparer.Ordinal))
        {
            json.Raw(separator);
            separator = ","u8;
            Write(ref json, follower);
        }

        json.Raw("}}"u8);
        json.Flush();
    }

    private static void Write(ref GoJsonWriter json, FollowerStatistics follower)
    {
        json.Text(follower.Member.ToString());
        json.Raw(":{\"latency\":{\"current\":"u8);
        WriteFloat(ref json, follower.CurrentMs);
        json.Raw(",\"average\":"u8);
        WriteFloat(ref json, follower.AverageMs);
        json.Raw(",\"standardDeviation\":"u8);
        WriteFloat(ref json, follower.StandardDeviationMs);
        json.Raw(",\"minimum\":"u8);
        WriteFloat(ref json, follower.MinimumMs);
        json.Raw(",\"maximum\":"u8);
        WriteFloat(ref json, follower.MaximumMs);
        json.Raw("},\"counts\":{\"fail\":"u8);
        json.Number(follower.FailCount);
        json.Raw(",\"success\":"u8);
        json.Number(follower.SuccessCount);
        json.Raw("}}"u8);
    }

    private static void WriteFloat(ref GoJsonWriter json, double value) =>
        json.Raw(Encoding.ASCII.GetBytes(GoFloat.FormatJson(value)));
}
