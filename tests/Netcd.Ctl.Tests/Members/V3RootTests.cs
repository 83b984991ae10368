using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Members;

/// <summary>Tests the commands that v3 authentication reserves for its root.</summary>
[Trait("Tier", "Integration")]
public sealed class V3RootTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_refusal_asks_for_the_root_of_v3_whose_password_then_works()
    {
        var options = new ServerOptions { DataDir = _directory.Path, Extra = ["--bcrypt-cost=4"] };
        using var server = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(V3RootTests).Assembly), options);
        await server.EnableRootAsync("p");

        foreach (var command in (string[][])[["set", "k", "v"], ["member", "add", "b", $"http://127.0.0.1:{FreePorts.Take()}"]])
        {
            var refused = await Netcdctl.RunAtAsync(options.ClientUrl, command);
            Assert.NotEqual(0, refused.ExitCode);
            Assert.Contains("a v3 user with the role root", refused.Errors, StringComparison.Ordinal);
            Assert.Equal(0, (await Netcdctl.RunAtAsync(options.ClientUrl, ["--username", "root:p", .. command])).ExitCode);
        }
    }
}
