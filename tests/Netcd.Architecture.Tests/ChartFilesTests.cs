using System.Text.Json.Nodes;

namespace Netcd.Architecture.Tests;

/// <summary>Applications copy the chart's folder into theirs, so it holds copies of the monitoring files and no links.</summary>
public sealed class ChartFilesTests
{
    [Theory]
    [InlineData("chart", "netcd.rules.yml")]
    [InlineData("chart", "dashboard.json")]
    [InlineData("agent-chart", "netcd.rules.yml")]
    public void The_chart_has_a_current_copy(string chart, string name)
    {
        var original = Path.Combine(Repository.Root, "packaging", "monitoring", name);
        var copy = new FileInfo(Path.Combine(Repository.Root, "packaging", chart, "files", name));

        Assert.Null(copy.LinkTarget);
        Assert.True(
            File.ReadAllText(original) == File.ReadAllText(copy.FullName), $"Run: cp packaging/monitoring/{name} packaging/{chart}/files/");
    }

    /// <summary>Prometheus scrapes once a minute by default, and a rate needs two samples even if one scrape fails.</summary>
    [Theory]
    [InlineData("monitoring")]
    [InlineData("chart/files")]
    public void Each_range_of_the_dashboard_spans_four_scrapes(string folder)
    {
        var dashboard = JsonNode.Parse(File.ReadAllText(Path.Combine(Repository.Root, "packaging", folder, "dashboard.json")))!;
        var ranges = dashboard["panels"]!.AsArray().SelectMany(static panel => panel!["targets"]!.AsArray())
            .SelectMany(static target => $"{target!["expr"]}".Split('[').Skip(1)).Select(static rest => rest.Split(']')[0]).ToList();

        Assert.NotEmpty(ranges);
        Assert.All(ranges, static range => Assert.Matches(@"^(([4-9]|\d\d+)m|\d+[hd])$", range));
    }
}
