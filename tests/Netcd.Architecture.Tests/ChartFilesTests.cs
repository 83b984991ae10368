namespace Netcd.Architecture.Tests;

/// <summary>Applications copy the chart's folder into theirs, so it holds copies of the monitoring files and no links.</summary>
public sealed class ChartFilesTests
{
    [Theory]
    [InlineData("netcd.rules.yml")]
    [InlineData("dashboard.json")]
    public void The_chart_has_a_current_copy(string name)
    {
        var original = Path.Combine(Repository.Root, "packaging", "monitoring", name);
        var copy = new FileInfo(Path.Combine(Repository.Root, "packaging", "chart", "files", name));

        Assert.Null(copy.LinkTarget);
        Assert.True(
            File.ReadAllText(original) == File.ReadAllText(copy.FullName), $"Run: cp packaging/monitoring/{name} packaging/chart/files/");
    }
}
