using Netcd.TestKit.Processes;

using TestMember = Netcd.Ctl.Tests.BothApisFixture.TestMember;

namespace Netcd.Ctl.Tests.Undo;

[Trait("Tier", "Integration")]
public sealed class UndoOriginTests
{
    [Fact]
    public async Task An_etcd_with_the_same_ID_and_other_keys_does_not_take_the_backup_of_the_first()
    {
        using var folder = new TemporaryDirectory();
        var (etcd, options) = (ServerProgram.Etcd35 with { Arguments = [] }, new ServerOptions { DataDir = folder.Child("first") });
        string[] backup = ["--backup-url", folder.Child("backup")];
        string[] undo = ["undo", "/app/", "--revision", "2", "--api", "3", .. backup];
        using var first = new TestMember(await ServerProcess.StartAsync(etcd, options));
        var id = (await first.PutAsync("/app/color", "blue")).Header.ClusterId;
        using (var agent = ChildProcess.Start(
            ServerProgram.Netcd(typeof(UndoOriginTests).Assembly).Path,
            ["backup-agent", "--endpoints", first.Url, "--data-dir", folder.Child("agent"), .. backup], new Dictionary<string, string>()))
        {
            await Poll.UntilAsync(
                "the backup has a base",
                async () => (await first.RunAsync(["archive", "list", .. backup])).ExitCode == 0 ? "" : null, () => agent.Errors);
        }

        await first.PutAsync("/app/color", "red");
        Assert.Equal(0, (await first.RunAsync(undo)).ExitCode);
        await first.Server.KillAsync();
        using var twin = new TestMember(await ServerProcess.StartAsync(etcd, options with { DataDir = folder.Child("twin") }));
        await twin.PutAsync("/app/color", "green");
        Assert.Equal(id, (await twin.PutAsync("/app/color", "yellow")).Header.ClusterId);

        Assert.Contains("add --other-cluster", (await twin.RunAsync(undo)).Errors, StringComparison.Ordinal);
        Assert.Equal("color=yellow", await twin.ListAsync("/app/"));
        await twin.RunAsync([.. undo, "--other-cluster"]);
        Assert.Equal("color=blue", await twin.ListAsync("/app/"));
    }
}
