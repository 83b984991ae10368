using System.Xml.Linq;

namespace Netcd.Architecture.Tests;

public sealed class PackagingVersionTests
{
    [Theory]
    [InlineData("packaging/chart/Chart.yaml", "\nversion: VERSION\nappVersion: VERSION\n")]
    [InlineData("packaging/agent-chart/Chart.yaml", "\nversion: VERSION\nappVersion: VERSION\n")]
    [InlineData("packaging/compose/compose.yaml", "netcd:VERSION}")]
    public void A_file_that_names_the_image_has_the_version_of_the_build(string file, string text)
    {
        var version = XDocument.Load(Path.Combine(Repository.Root, "Directory.Build.props")).Descendants("Version").Single().Value;

        Assert.Contains(
            text.Replace("VERSION", version, StringComparison.Ordinal), File.ReadAllText(Path.Combine(Repository.Root, file)),
            StringComparison.Ordinal);
    }
}
