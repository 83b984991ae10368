using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.V3;

/// <summary>A script for etcdctl turns authentication on in a cluster that has only v2 keys so far.</summary>
[Trait("Tier", "Integration")]
public sealed class ClosedV2Tests : IAsyncLifetime
{
    private const string Warning = "v3 authentication is on, so v2 clients without a login";

    private static readonly ServerProgram Program = ServerProgram.Netcd(typeof(ClosedV2Tests).Assembly);

    private readonly TemporaryDirectory _directory = new();

    private ServerOptions Options => field ??= new() { DataDir = _directory.Child("data") };

    public async ValueTask InitializeAsync()
    {
        using var server = await ServerProcess.StartAsync(Program, Options with { Extra = ["--bcrypt-cost=4"] });
        foreach (var line in (string[])["set /leader a", "user add root:p", "user grant-role root root", "auth enable"])
        {
            var result = await Netcdctl.RunAsync(
                "etcdctl", ["--endpoints", Options.ClientUrl, .. Netcdctl.TimeoutFlags, .. line.Split(' ')], input: "");
            Assert.True(result.ExitCode == 0, $"{line}: {result}");
        }

        await server.StopAsync();
    }

    public ValueTask DisposeAsync()
    {
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task The_script_closes_v3_and_leaves_the_users_of_v2_alone()
    {
        using var server = await ServerProcess.StartAsync(Program, Options with { Extra = ["--enable-v2"] });

        var put = await Netcdctl.RunAtAsync(Options.ClientUrl, "put", "k", "v");

        Assert.Contains("user name is empty", put.Errors, StringComparison.Ordinal);
        Assert.Contains("false", (await server.GetAsync("/v2/auth/enable")).Body, StringComparison.Ordinal);
        Assert.DoesNotContain("root", (await server.GetAsync("/v2/auth/users")).Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--bcrypt-cost=4", 401)]
    [InlineData("--enable-v2", 200)]
    [InlineData("--enable-v2=false", 404)]
    public async Task The_check_and_the_start_name_the_flag_while_v2_is_closed(string flag, int status)
    {
        var options = Options with { Extra = [flag] };
        var check = await ChildProcess.RunAsync(Program.Path, ["check", .. options.Arguments()], new Dictionary<string, string>());
        using var server = await ServerProcess.StartAsync(Program, options);
        await Poll.UntilLoggedAsync("ready to serve client requests", () => server.Log);

        Assert.Equal(status, (await server.GetAsync("/v2/keys/leader")).Status);
        Assert.Equal(status == 401, check.Output.Contains(Warning, StringComparison.Ordinal));
        Assert.DoesNotContain("serves the v2 API", check.Output, StringComparison.Ordinal);
        Assert.Equal(status == 401, server.Log.Contains(Warning, StringComparison.Ordinal));
    }
}
