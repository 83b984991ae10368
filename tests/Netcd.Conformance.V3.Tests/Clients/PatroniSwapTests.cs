using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using Netcd.Conformance.V3.Tests.Rights;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Clients;

/// <summary>Swaps an etcd with users under a Patroni that lists the members without a login, as the check advises.</summary>
[SupportedOSPlatform("linux")]
[Trait("Tier", "System")]
public sealed partial class PatroniSwapTests
{
    private static readonly ServerProgram Netcd = ServerProgram.Netcd(typeof(PatroniSwapTests).Assembly);

    [Fact]
    public async Task An_unchanged_Patroni_keeps_its_primary()
    {
        using var directory = new TemporaryDirectory();
        File.SetUnixFileMode(directory.Path, (UnixFileMode)0b111_001_001); // The postgres user must traverse it to reach its data.
        var options = new ServerOptions { DataDir = directory.Child("data"), Extra = ["--bcrypt-cost=4"] };
        using var etcd = await ServerProcess.StartAsync(ServerProgram.Etcd, options);
        foreach (var (path, json) in ((string, string)[])
        [
            ("user/add", """{"name":"patroni","password":"p"}"""), ("role/add", """{"name":"patroni"}"""),
            ("role/grant", """{"name":"patroni","perm":{"permType":"READWRITE","key":"L3NlcnZpY2Uv","range_end":"L3NlcnZpY2Uw"}}"""),
            ("user/grant", """{"user":"patroni","role":"patroni"}"""),
        ])
        {
            Assert.Equal(200, (await etcd.RequestAsync("POST", $"/v3/auth/{path}", credentials: "", json)).Status);
        }

        await etcd.EnableV3AuthAsync();
        using var patroni = Patroni.Start(
            "a", directory.Child("a"), [options.ClientUrl], discoversMembers: true, retrySeconds: 60, loopSeconds: 4);
        await Poll.UntilAsync(
            "PostgreSQL leads", async () => await patroni.HasRoleAsync("leader") ? "yes" : null, () => patroni.Log, 4 * Poll.Deadline);

        var check = await ChildProcess.RunAsync(Netcd.Path, ["check", .. options.Arguments()], new Dictionary<string, string>());
        var calls = string.Join(',', AdviceForPatroni().Matches(check.Output).Select(static advice => advice.Groups[1].Value));
        Assert.Equal((0, "MemberList,LeaseKeepAlive"), (check.Status, calls));
        Assert.DoesNotContain("release of etcd is unknown", check.Output, StringComparison.Ordinal);

        // If its last member dies between a loop's read and its renewal, Patroni gives up the lock without a retry.
        await WaitForLoopsAsync(patroni, count: 1);
        await etcd.KillAsync(); // A stop would wait for Patroni's watch.
        await Poll.UntilAsync("Patroni misses etcd", () => patroni.Log.Contains("Failed to get list of", StringComparison.Ordinal));
        using var netcd = await ServerProcess.StartAsync(Netcd, options with { Extra = [$"--auth-open-calls={calls}"] });
        await WaitForLoopsAsync(patroni, count: 2);

        Assert.False(patroni.Log.Contains("demot", StringComparison.OrdinalIgnoreCase), $"{patroni.Log}\n{netcd.Log}");
        Assert.Equal((true, 1), (await patroni.HasRoleAsync("leader"), await patroni.TimelineAsync()));
        Assert.Equal(400, (await netcd.RequestAsync("POST", "/v3/maintenance/status", credentials: "", "{}")).Status);
    }

    private static async Task WaitForLoopsAsync(Patroni patroni, int count)
    {
        var start = patroni.Log.Length;
        await Poll.UntilAsync(
            "Patroni has renewed its lock",
            () => Task.FromResult(patroni.Log[start..].Split("the leader with the lock").Length > count ? "yes" : null),
            () => patroni.Log);
    }

    [GeneratedRegex(@"Patroni.* add (\w+) to --auth-open-calls")]
    private static partial Regex AdviceForPatroni();
}
