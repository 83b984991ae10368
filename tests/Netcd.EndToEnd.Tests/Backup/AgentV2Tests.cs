using Netcd.EndToEnd.Tests.Cluster;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Backup;

/// <summary>The agent backs up only v3, and says so only if that loses keys.</summary>
[Trait("Tier", "System")]
[Collection(ClusterCollection.Name)]
public sealed class AgentV2Tests
{
    [Theory]
    [InlineData("value=x", true)]
    [InlineData("dir=true", false)]
    public async Task The_status_fails_while_etcd_has_a_key_in_its_v2_store(string content, bool fails)
    {
        await using var cluster = await ProcessCluster.StartAsync(
            AgentSite.Etcds(TestServers.Etcd, members: 1) with { ExtraFlags = ["--enable-v2=true"] });
        using var http = new HttpClient();
        var key = new Uri($"{cluster.Members[0].Options.ClientUrl}/v2/keys/service/my%20demo/config?{content}");
        using var put = (await http.PutAsync(key, content: null)).EnsureSuccessStatusCode();
        using var site = new AgentSite(cluster);
        site.Start();

        await site.UntilAsync("the backup is verified", async () => (await ReadStatusAsync()).Contains("against etcd"));

        Assert.Equal(fails, (await ReadStatusAsync()).Contains("etcd has v2 keys", StringComparison.Ordinal));
        Assert.Equal(fails ? 1 : 0, await site.ReadMetricAsync("netcd_backup_lacks_v2_keys"));
        if (fails)
        {
            string[][] questions =
            [
                ["undo", "/service", "--revision", "1"], ["diff", "/service", "--revision", "1"], ["archive", "changes", "/service"],
                ["archive", "changes", "/service", "--api", "2"], ["export", "/service", "--revision", "1", "--api", "2"],
            ];
            foreach (var question in questions)
            {
                var refusal = await Record.ExceptionAsync(() => site.NetcdctlAsync(question));
                Assert.Contains("says nothing of v2 keys", refusal?.Message, StringComparison.Ordinal);
            }

            await site.NetcdctlAsync("archive", "changes", "/service", "--api", "3");
            var copy = $"{cluster.Folder}/copy";
            string[] save = ["backup", "--data-dir", cluster.Members[0].Options.DataDir, "--backup-dir", copy];
            Assert.Equal(0, (await ChildProcess.RunAsync(TestServers.Netcdctl, save, new Dictionary<string, string>())).Status);
            Assert.Contains(
                Directory.GetFiles(copy, "*.snap", SearchOption.AllDirectories),
                static file => File.ReadAllText(file).Contains("/service/my demo/config", StringComparison.Ordinal));

            using var deletion = (await http.DeleteAsync(new Uri(key.GetLeftPart(UriPartial.Path)))).EnsureSuccessStatusCode();
            site.Start();
            await site.UntilAsync("the fault ends", async () => (await ReadStatusAsync()).EndsWith("current and verified.\n"));
        }

        Assert.Contains("is current and verified", await site.NetcdctlAsync("doctor"), StringComparison.Ordinal);

        async Task<string> ReadStatusAsync()
        {
            var output = "";
            return (await Record.ExceptionAsync(async () => output = await site.NetcdctlAsync("archive", "status")))?.Message ?? output;
        }
    }
}
