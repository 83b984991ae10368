using System.Buffers.Text;
using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.TakeOver;

[Collection(SamePeerPorts)]
public sealed class Netcd080FixtureTests() : ArchivingReleaseFixtureTests("netcd-2388e6b1-v3")
{
    [Fact]
    public async Task Its_JWTs_stay_tied_to_their_passwords()
    {
        var options = new ServerOptions
        {
            DataDir = PathOf(""),
            Extra = [$"--auth-token=jwt,sign-method=HS256,priv-key={PathOf(".jwt.key")}"],
        };
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);

        var fresh = await new V3GatewayClient(options).LogInAsync("keeper", $"{Facts["passwords"]?["keeper"]}");
        var claims = JsonNode.Parse(Base64Url.DecodeFromChars($"{fresh.Token}".Split('.')[1]));

        Assert.Equal($"{Facts["jwts"]?["digest"]}", $"{claims?["netcdPasswordDigest"]}");
        Assert.Equal((true, false), (await GetsLeaseAsync("kept"), await GetsLeaseAsync("stale")));

        async Task<bool> GetsLeaseAsync(string token) =>
            (await new V3GatewayClient(options, $"{Facts["jwts"]?[token]}").SendAsync("lease/grant", """{"TTL":60}""")).Status == 200;
    }

    [Fact]
    public async Task Its_trial_continues_with_the_record_of_its_comparisons_and_ends()
    {
        Array.ForEach([28451, 28452, 28453, 28454], FreePorts.Reserve);
        var voter = new ServerOptions { Name = "voter", DataDir = PathOf("-trial/voter"), ClientPort = 28451, PeerPort = 28452 };
        var file = PathOf("-trial/netcd-trial.yml");
        SettingsFile.Set(file, "data-dir", PathOf("-trial/netcd-trial.etcd"));
        SettingsFile.Set(file, "backup-url", PathOf("-trial/archive"));
        using var etcd = await ServerProcess.StartAsync(TestServers.Etcd, voter);
        using var learner = ChildProcess.Start(TestServers.Netcd.Path, ["--config-file", file], new Dictionary<string, string>());

        var report = await Poll.UntilAsync(
            "the learner has compared its keys again",
            async () => await TrialAsync("report", "-w", "json") is { Output.Length: > 0 } run
                && JsonNode.Parse(run.Output)?["members"]?[0]?["lastCompared"] is not null ? run : null,
            () => learner.Errors,
            Poll.Deadline);

        Assert.Equal(5, report.Status);
        var member = JsonNode.Parse(report.Output)?["members"]?[0];
        Assert.All(Facts["trial"]!.AsObject(), fact => Assert.Equal(fact.Value?.ToJsonString(), member?[fact.Key]?.ToJsonString()));
        Assert.Contains("contains all writes", (await TrialAsync("end")).Output, StringComparison.Ordinal);

        Task<ChildProcess.ExitResult> TrialAsync(params string[] arguments) => ChildProcess.RunAsync(
            TestServers.Netcdctl, ["--endpoints", voter.ClientUrl, "trial", .. arguments], new Dictionary<string, string>());
    }
}
