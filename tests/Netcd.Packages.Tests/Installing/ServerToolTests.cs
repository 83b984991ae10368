using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Installing;

/// <summary>Installs the server as a .NET tool, from the packages that <c>eng/package.sh</c> built.</summary>
[Trait("Tier", "Release")]
public sealed class ServerToolTests
{
    [Fact]
    public async Task The_installed_tool_runs_a_member_and_refuses_to_be_a_service_on_Linux()
    {
        using var directory = new TemporaryDirectory();
        var environment = new Dictionary<string, string> { ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1" };
        var install = await ChildProcess.RunAsync(
            "/usr/bin/env",
            ["--chdir", directory.Path, "dotnet", "tool", "install", "netcd", "--tool-path", "tools", "--source", BuiltPackages.Folder],
            environment);
        Assert.True(install.Status == 0, install.Output + install.Errors);
        var tool = new ServerProgram("netcd", directory.Child("tools/netcd"), Arguments: []);

        using var member = await ServerProcess.StartAsync(tool, new ServerOptions { DataDir = directory.Child("data") });
        var service = await ChildProcess.RunAsync(tool.Path, ["service"], environment);

        Assert.Equal(200, (await member.GetAsync("/v2/keys/?quorum=true")).Status);
        Assert.Equal(1, service.Status);
        Assert.Contains("service manager of Windows", service.Errors, StringComparison.Ordinal);
    }
}
