using Netcd.Server;
using Netcd.Server.Counters;
using Netcd.Server.Metrics;

namespace Netcd.Api.Metrics;

/// <summary>Registers the member's series that <c>/metrics</c> shows in addition to its instruments' measurements.</summary>
internal static class MemberMetrics
{
    private static readonly KeyValuePair<string, object?>[][] WithoutLabels = [[]];

    public static void Add(MeterReader reader, Member member)
    {
        foreach (var name in DiskInstruments.Names)
        {
            reader.DeclareSeries(name, () => WithoutLabels);
        }

        reader.DeclareSeries(
            PeerInstruments.RoundTrips, () => member.Statistics.Peers.Select(peer => new[] { PeerInstruments.To(peer.Member) }));
        if (member.V3.IsServed)
        {
            foreach (var name in MvccHistograms.Names.Concat(WatchHistograms.Names))
            {
                reader.DeclareSeries(name, () => WithoutLabels);
            }
        }

        GrpcMetrics.Add(reader.Meter, member.V3.CallCounters);
        ProcessMetrics.Add(reader.Meter);
    }
}
