using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Installers;

/// <summary>What several installers ask of the programs.</summary>
public sealed class InstallerNeedsTests : IDisposable
{
    private static readonly Dictionary<string, string> NoVariables = [];

    private readonly EtcdPackage _package = new(typeof(InstallerNeedsTests).Assembly, "3.5.9");
    private readonly TemporaryDirectory _directory = new();

    public void Dispose()
    {
        _package.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_package_reports_the_patch_release_that_it_was_made_for()
    {
        using var server = await ServerProcess.StartAsync(_package.Server, new ServerOptions { DataDir = _directory.Child("data") });

        Assert.StartsWith("etcd Version: 3.5.9\n", ChildProcess.Succeed(_package.Server.Path, "--version"), StringComparison.Ordinal);
        Assert.Equal("etcdctl version: 3.5.9\nAPI version: 3.5\n", ChildProcess.Succeed(_package.Etcdctl, "version"));
        Assert.Contains("\"etcdserver\":\"3.5.9\"", (await server.GetAsync("/version")).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Etcdutl_waits_for_a_running_member_only_until_its_timeout()
    {
        using var server = await ServerProcess.StartAsync(_package.Server, new ServerOptions { DataDir = _directory.Child("data") });
        string[] defrag = ["--timeout", "100ms", "defrag", "--data-dir", server.Options.DataDir];

        var refused = await ChildProcess.RunAsync(_package.Etcdutl, defrag, NoVariables);

        Assert.Equal(1, refused.Status);
        Assert.Contains("(timeout: a running member", refused.Errors, StringComparison.Ordinal);
        await server.KillAsync();
        ChildProcess.Succeed(_package.Etcdutl, defrag);
    }

    [Theory]
    [InlineData("")]
    [InlineData("var/etcd")]
    public async Task A_failed_join_deletes_only_the_folders_that_it_has_made(string dataDir)
    {
        var (client, own, other) = (NewUrl(), NewUrl(), NewUrl());
        string[] flags =
        [
            $"--data-dir={_directory.Path}/{dataDir}", "--initial-cluster-state=existing", $"--initial-cluster=default={own},other={other}",
            $"--listen-peer-urls={own}", $"--initial-advertise-peer-urls={own}", $"--listen-client-urls={client}",
            $"--advertise-client-urls={client}",
        ];

        var join = await ChildProcess.RunAsync(_package.Server.Path, flags, NoVariables);

        Assert.Contains("cannot fetch cluster info", join.Errors, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(_directory.Path));

        static string NewUrl() => $"http://127.0.0.1:{FreePorts.Take()}";
    }
}
