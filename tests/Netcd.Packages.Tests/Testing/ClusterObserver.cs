using System.Globalization;
using Netcd.Testing;

namespace Netcd.Packages.Tests.Testing;

/// <summary>Observes a test cluster from outside.</summary>
internal static class ClusterObserver
{
    /// <summary>Returns the value of the first member's only series that starts with a text.</summary>
    public static async Task<long> MetricAsync(NetcdTestCluster cluster, string series)
    {
        var lines = (await MetricsAsync(cluster.Endpoints[0])).Split('\n');
        var value = lines.Single(line => line.StartsWith(series, StringComparison.Ordinal)).Split(' ')[^1];
        return long.Parse(value, CultureInfo.InvariantCulture);
    }

    public static async Task<string> MetricsAsync(Uri endpoint)
    {
        using var http = new HttpClient();
        return await http.GetStringAsync(new Uri(endpoint, "/metrics"));
    }
}
