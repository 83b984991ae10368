using Netcd.EndToEnd.Tests.Documents;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Installing;

/// <summary>
/// Runs the commands of <c>docs/install.md</c>, <c>docs/upgrade.md</c> and <c>docs/migration.md</c> on fresh machines: a Debian booted
/// with systemd, and a container. Needs root.
/// </summary>
[Trait("Tier", "System")]
public sealed class InstallingTests
{
    private const string OnBootedDebian = "exec sh $1/booted-debian.sh $2 $3 $4";

    [Fact]
    public Task The_Debian_package_installs_as_documented() => RunAsync(OnBootedDebian, "debian-package.sh");

    [Theory]
    [Trait("Tier", "Release")]
    [InlineData("backup-agent.sh")]
    [InlineData("from-etcd.sh")]
    [InlineData("other-linux.sh")]
    public Task The_documented_steps_work_on_a_fresh_Debian(string script) => RunAsync(OnBootedDebian, script);

    [Fact]
    [Trait("Tier", "Release")]
    public Task The_documented_steps_work_in_a_container() =>
        RunAsync("exec unshare --mount --net --pid --fork --kill-child --mount-proc bash $1/$4 $2 $3 $1", "container.sh");

    private static async Task RunAsync(string command, string script)
    {
        using var directory = new TemporaryDirectory();
        Assert.True(File.Exists(ShippedBinary.Path)); // The packages are built together with this file.

        var run = await ShippedBinary.ShellAsync(
            command, Path.Combine(AppContext.BaseDirectory, "Installing"), directory.Path, DocPage.Repository, script);

        Assert.True(run.Status == 0, run.Output + run.Errors);
    }
}
