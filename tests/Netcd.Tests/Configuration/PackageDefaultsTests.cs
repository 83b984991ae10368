using Netcd.Configuration;
using Netcd.Logging;
using Netcd.Raft;

namespace Netcd.Tests.Configuration;

public sealed class PackageDefaultsTests
{
    [Theory]
    [InlineData("", false, true)]
    [InlineData("--enable-v2", true, true)]
    [InlineData("--logger=capnslog", false, false)]
    [InlineData("--enable-v3=false", true, true)]
    [InlineData("--dialect=2.3", true, true)]
    [InlineData("--discovery-service", true, true)]
    public void A_drop_in_package_has_the_defaults_of_its_etcd(string flags, bool servesV2, bool logsJson)
    {
        var settings = Assert.IsType<CommandLine.RunServer>(Read(flags.Split(' ', StringSplitOptions.RemoveEmptyEntries))).Settings;

        Assert.Equal((servesV2, logsJson), (settings.ServesV2, settings.LogFormat == LogFormat.Json));
    }

    [Fact]
    public void The_printed_configuration_names_their_source() =>
        Assert.Matches("(?m)^enable-v2: false +# default of etcd 3.6$", Assert.IsType<CommandLine.ShowSettings>(Read(["config"])).Text);

    private static CommandLine Read(string[] arguments) => CommandLine.Read(
        arguments, new Dictionary<string, string>(), memberExists: _ => false, package: ReportedVersion.ForCluster(new Version(3, 6)));
}
