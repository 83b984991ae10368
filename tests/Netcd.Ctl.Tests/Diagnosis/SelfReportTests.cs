using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Diagnosis;

/// <summary>What a real member and the tools report about its build and its open v3 API.</summary>
[Trait("Tier", "Integration")]
public sealed class SelfReportTests : IDisposable
{
    private const string Warning =
        "every client can read and write all v3 keys. To close the v3 API, start every member with --enable-v3=false";

    private static readonly ServerProgram Server = ServerProgram.Netcd(typeof(SelfReportTests).Assembly);

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_log_auth_enable_and_doctor_warn_while_authentication_leaves_v3_open(bool servesV3)
    {
        var options = new ServerOptions { DataDir = _directory.Path, Extra = servesV3 ? [] : ["--enable-v3=false"] };
        using (var first = await ServerProcess.StartAsync(Server, options))
        {
            Assert.False(Warns((await Netcdctl.RunAtAsync(options.ClientUrl, "doctor")).Output));
            await Netcdctl.RunV2AtAsync(options.ClientUrl, "user", "add", "root:secret");

            var enabled = await Netcdctl.RunAtAsync(options.ClientUrl, "auth", "enable");

            Assert.Equal((0, "Authentication Enabled\n", servesV3), (enabled.ExitCode, enabled.Output, Warns(enabled.Errors)));
            Assert.Equal(servesV3, Warns((await Netcdctl.RunAtAsync(options.ClientUrl, "doctor")).Output));
            Assert.Equal("", (await Netcdctl.RunAtAsync(options.ClientUrl, "-u", "root:secret", "user", "list")).Errors);
            await first.StopAsync();
            Assert.False(Warns(first.Log));
        }

        using var second = await ServerProcess.StartAsync(Server, options);
        await second.StopAsync();
        Assert.Equal(servesV3, Warns(second.Log));
    }

    [Fact]
    public async Task Nothing_warns_of_an_open_v3_api_while_v3_authentication_is_on()
    {
        var options = new ServerOptions { DataDir = _directory.Path, Extra = ["--enable-v2", "--bcrypt-cost=4"] };
        using (var first = await ServerProcess.StartAsync(Server, options))
        {
            await Netcdctl.RunV2AtAsync(options.ClientUrl, "user", "add", "root:secret");
            var enabled = await Netcdctl.RunAtAsync(options.ClientUrl, "auth", "enable");
            Assert.Contains("etcdctl auth enable", enabled.Errors, StringComparison.Ordinal);
            await EtcdctlV3.RunAsync(options, "--user=root:secret", "user", "add", "root:v3-secret");
            await EtcdctlV3.RunAsync(options, "--user=root:secret", "user", "grant-role", "root", "root");
            await EtcdctlV3.RunAsync(options, "--user=root:secret", "auth", "enable");

            Assert.False(Warns((await Netcdctl.RunAtAsync(options.ClientUrl, "doctor")).Output));
            await first.KillAsync();
        }

        using var second = await ServerProcess.StartAsync(Server, options);
        await second.StopAsync();
        Assert.False(Warns(second.Log));
        var dump = (await Netcdctl.RunAsync(["dump", "--data-dir", _directory.Path], "")).Output;
        Assert.Contains("(hidden)", dump, StringComparison.Ordinal); // The hash of v2's root.
        Assert.DoesNotContain("$2a$", dump, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Leader_and_follower_each_report_their_own_build()
    {
        using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(Server, members: 2));
        await cluster.WaitUntilPublishedAsync();
        var doctor = await Netcdctl.RunAtAsync(cluster.Members[0].Options.ClientUrl, "doctor");

        foreach (var member in cluster.Members)
        {
            var self = JsonNode.Parse((await member.GetAsync("/netcd/members")).Body)!["self"]!;
            var (version, commit) = (self["netcdVersion"], self["commit"]);
            Assert.Equal($"{JsonNode.Parse((await member.GetAsync("/v2/stats/self")).Body)!["id"]}", $"{self["id"]}");
            Assert.Contains($"netcd Version: {version} (commit {commit})", member.Log, StringComparison.Ordinal);
            Assert.Contains(
                $"\nnetcd_build_info{{commit=\"{commit}\",version=\"{version}\"}} 1\n",
                (await member.GetAsync("/metrics")).Body,
                StringComparison.Ordinal);
            Assert.Matches($@"{member.Options.ClientUrl}, version \S+ \(netcd {version}, commit {commit}\)", doctor.Output);
        }
    }

    /// <summary>doctor prints the remedy on a line of its own.</summary>
    private static bool Warns(string text) =>
        text.Replace("\n         ", ". ", StringComparison.Ordinal).Contains(Warning, StringComparison.Ordinal);
}
