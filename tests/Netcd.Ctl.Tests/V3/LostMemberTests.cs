using Netcd.Client.V3;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.V3;

/// <summary>Commands whose member loses its quorum, or restarts.</summary>
[Trait("Tier", "Release")]
public sealed class LostMemberTests(V3CtlServer destination) : IClassFixture<V3CtlServer>
{
    private static readonly ServerProgram Program = ServerProgram.Netcd(typeof(LostMemberTests).Assembly);

    [Fact]
    public async Task A_snapshot_of_a_member_without_a_leader_is_saved_with_a_warning()
    {
        using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(Program, members: 2));
        var url = cluster.Members[0].Options.ClientUrl;
        string[] save = ["snapshot", "save", Path.Combine(cluster.Folder, "saved.db")];
        Assert.Equal("", (await Netcdctl.RunAtAsync(url, save)).Errors);
        await cluster.Members[1].KillAsync();
        using var client = new NetcdV3Client(url);
        await Poll.UntilAsync("it has no leader", async () => (await client.Maintenance.StatusAsync()).Leader == 0 ? "" : null, () => "");

        var saved = await Netcdctl.RunAtAsync(url, save);

        Assert.StartsWith("Snapshot saved", saved.Output, StringComparison.Ordinal);
        Assert.Contains("has no leader, so the snapshot may be old", saved.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keep_alive_exits_when_the_ttl_has_passed_without_a_member()
    {
        using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(Program, members: 1));
        var member = cluster.Members[0];
        using var client = new NetcdV3Client($"{member.Options.ClientUrl};RequestTimeout=60s");
        var id = (await client.Leases.GrantAsync(new() { TTL = 10 })).ID;
        using var keeper = EtcdctlV3.Start(member.Options.ClientUrl, ["lease", "keep-alive", $"{id:x}"], NetcdctlProcess.Program);
        await Poll.UntilAsync("it has renewed twice", () => keeper.Output.Split("keepalived").Length > 2);

        await member.KillAsync();
        await Poll.UntilAsync("it warns", () => keeper.Errors.Contains("within its TTL, so it may have expired", StringComparison.Ordinal));
        await member.RestartAsync(); // This renews the lease, so a command that still ran would go on for good.

        Assert.Equal(0, await keeper.WaitForExitAsync());
        Assert.EndsWith("expired or revoked.\n", keeper.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_mirror_of_a_quiet_prefix_outlasts_a_compaction_and_a_restart_of_its_source()
    {
        using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(Program, members: 1) with { ExtraFlags = ["--watch-progress-notify-interval=100ms"] });
        var source = cluster.Members[0];
        using var client = new NetcdV3Client($"{source.Options.ClientUrl};RequestTimeout=60s");
        using var mirror = EtcdctlV3.Start(
            source.Options.ClientUrl, ["make-mirror", "--prefix=m/", destination.Url], NetcdctlProcess.Program);
        await MirrorAsync("m/before");
        await client.PutAsync("other", "1");
        var revision = await client.PutAsync("other", "2");

        // The mirror's watch reports its progress as often as this one.
        await client.Watch(new() { ProgressNotify = true }).Take(10).ToListAsync();
        await client.Keys.CompactAsync(new() { Revision = revision });
        await source.StopAsync();
        await source.RestartAsync();

        await MirrorAsync("m/after");

        async Task MirrorAsync(string key)
        {
            await Netcdctl.RunAtAsync(source.Options.ClientUrl, "put", key, "value");
            await Poll.UntilAsync($"{key} is mirrored", () => destination.Client.GetStringAsync(key), () => mirror.Errors);
        }
    }
}
