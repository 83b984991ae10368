using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using static Netcd.Ctl.Tests.Advice.AdvisedCluster;
using static Netcd.Ctl.Tests.BothApisFixture;

namespace Netcd.Ctl.Tests.Advice;

/// <summary>Follows the advice to delete or change keys and roles, which is the same however a member was set up.</summary>
[Trait("Tier", "Integration")]
public sealed class KeyAdviceTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task What_an_import_a_migration_or_a_check_refuses_is_taken_out()
    {
        using var member = await TestMember.StartNetcdAsync(_directory.Child("data"));
        var file = _directory.Child("keys.json");
        var keys = new System.Text.Json.Nodes.JsonObject { ["a"] = "1", ["d"] = new System.Text.Json.Nodes.JsonObject { ["dir"] = true } };
        string[] import = ["import", "--api", "3", file, "in"];
        await File.WriteAllTextAsync(file, keys.ToJsonString());
        keys.Remove(Read((await member.RunAsync(import)).Errors, "Remove \"(.*)\" from it")[0]);
        await File.WriteAllTextAsync(file, keys.ToJsonString());
        Assert.Equal((0, "a=1"), ((await member.RunAsync(import)).ExitCode, await member.ListAsync("in/")));

        await member.V2.Keys.SetAsync("/old/a", "1");
        await member.Server.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/old/b", "value=%FF"));
        Read((await member.RunAsync("migrate", "/old", "--once")).Errors, "or replace them in v2 and run this command again");
        await member.V2.Keys.SetAsync("/old/b", "2");
        Assert.Equal((0, "a=1 b=2"), ((await member.RunAsync("migrate", "/old", "--once")).ExitCode, await member.ListAsync("/old/")));

        var refused = await member.RunAsync("check", "perf", "--prefix", "in/");
        Assert.Equal(0, (await member.RunAsync(Read(refused.Errors, "Delete with 'etcdctl (.*)' first")[0].Split(' '))).ExitCode);
        Assert.Equal(("", "a=1 b=2"), (await member.ListAsync("in/"), await member.ListAsync("/old/")));
    }

    [Fact]
    public async Task Deleting_a_role_makes_room_for_another()
    {
        using var member = await TestMember.StartNetcdAsync(_directory.Child("data"));
        var key = ByteString.CopyFrom(new byte[1_400_000]);
        var count = 0;

        var refusal = await Assert.ThrowsAsync<NetcdV3Exception>(async () =>
        {
            for (; count < 20; count++)
            {
                await member.V3.Auth.RoleAddAsync(new() { Name = $"r{count}" });
                await GrantAsync();
            }
        });

        Read(refusal.Message, "delete some first");
        await member.V3.Auth.RoleDeleteAsync(new() { Role = "r0" });
        await GrantAsync();
        Assert.Equal(count, (await member.V3.Auth.RoleListAsync(new())).Roles.Count);

        Task GrantAsync() => member.V3.Auth.RoleGrantPermissionAsync(new() { Name = $"r{count}", Perm = new() { Key = key } });
    }

    [Fact]
    public async Task Deleting_the_v2_keys_that_du_shows_frees_memory()
    {
        const string Advice = "Delete keys (netcdctl du)";
        var options = new ServerOptions
        {
            DataDir = _directory.Child("data"),
            Environment = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = "4000000" },
        };
        using var member = new TestMember(await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(TestMember).Assembly), options));
        await member.V2.Keys.SetAsync("/small/k", "precious");
        var count = 0;
        while ((await member.Server.SendAsync(RawRequest.WithForm("PUT", $"/v2/keys/large/{count}", $"value={new string('x', 500_000)}")))
            .Status == 201)
        {
            count++;
        }

        Assert.Contains(Advice, (await member.RunAsync("doctor")).Output, StringComparison.Ordinal);
        var largest = Read((await member.RunAsync("du")).Output, @"v2 .* (/\S+)/\n")[0];
        Assert.Equal(0, (await member.RunAsync("rm", "--recursive", largest)).ExitCode);

        Assert.DoesNotContain(Advice, (await member.RunAsync("doctor")).Output, StringComparison.Ordinal);
        Assert.Equal("precious", await member.V2.Keys.FindValueAsync("/small/k"));
        await member.V2.Keys.SetAsync("/next", new string('x', 500_000));
    }
}
