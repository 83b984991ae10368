using System.Globalization;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Undo.Kubernetes;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Undo.Kubernetes;

/// <summary>An undo that brings an owned object back makes the controller manager exit first, by taking its Lease.</summary>
[Trait("Tier", "Integration")]
public sealed class ControllerPauseTests : IDisposable
{
    private const string Lease = "leases/kube-system/kube-controller-manager";
    private const string Settings = "configmaps/prod/settings";

    private readonly TestRegistry _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false, "/registry/ --namespace prod")]
    [InlineData(true, "/registry/ --namespace prod")]
    [InlineData(false, "/registry/configmaps/prod/settings --exact")]
    [InlineData(false, "/registry/ --yes")]
    public async Task The_objects_are_written_while_undo_holds_the_Lease(bool isJson, string line)
    {
        _cluster.IsJson = isJson;
        string[] undo = ["undo", .. line.Split(' '), "--revision", $"{await DeleteSettingsAsync(DateTimeOffset.UtcNow)}"];

        var dry = await _cluster.RunAsync(exitCode: 0, [.. undo, "--dry-run"]);
        Assert.Contains("would restart kube-controller-manager", dry, StringComparison.Ordinal);
        Assert.Equal("manager", await ReadHolderAsync());
        var done = await _cluster.RunAsync(exitCode: 0, undo);

        Assert.DoesNotContain(UndoSteps.Restart, done, StringComparison.Ordinal);
        var writtenAt = (await _cluster.ListAsync())[Settings].ModRevision;
        Assert.StartsWith("netcdctl-undo_", await ReadHolderAsync(writtenAt), StringComparison.Ordinal);
        Assert.Equal("", await ReadHolderAsync());
    }

    [Theory]
    [InlineData("/registry/ --namespace prod")]
    [InlineData("/registry/configmaps/prod/settings --exact")]
    [InlineData("/registry/configmaps/prod/")]
    public async Task An_undo_that_brings_no_UID_back_leaves_the_manager_alone(string line)
    {
        await DeleteSettingsAsync(DateTimeOffset.UtcNow);
        var revision = await _cluster.PutAsync(Settings, Manifest.Of("settings"));
        await _cluster.PutAsync(Settings, Manifest.Of("settings", spec: new((1, "colour", "red"))));

        var done = await _cluster.RunAsync(exitCode: 0, ["undo", .. line.Split(' '), "--revision", $"{revision}"]);

        Assert.DoesNotContain("kube-controller-manager", done, StringComparison.Ordinal);
        Assert.Equal("manager", await ReadHolderAsync());
    }

    [Fact]
    public async Task A_Lease_that_nobody_renews_leaves_the_restart_to_the_operator()
    {
        var revision = await DeleteSettingsAsync(DateTimeOffset.UtcNow.AddDays(-1));

        var done = await _cluster.UndoAsync(exitCode: 0, "--revision", $"{revision}");

        Assert.Contains(UndoSteps.Restart, done, StringComparison.Ordinal);
        Assert.Equal("manager", await ReadHolderAsync());
    }

    [Fact]
    public async Task An_undo_outlasts_a_member_that_exits_with_the_manager()
    {
        var revision = await DeleteSettingsAsync(DateTimeOffset.UtcNow, durationSeconds: 10);
        using var undo = ChildProcess.Start(
            NetcdctlProcess.Program,
            ["--endpoints", _cluster.Member.Url, "--timeout=10s", "undo", "/registry/", "--namespace=prod", $"--revision={revision}"],
            new Dictionary<string, string>());
        await Poll.UntilAsync("undo has the Lease", async () => await ReadHolderAsync() == "manager" ? null : "", () => undo.Errors);

        await _cluster.Member.Server.KillAsync();
        await Poll.UntilLoggedAsync("The cluster does not respond", () => undo.Errors);
        using var restarted = await ServerProcess.StartAsync(
            ServerProgram.Netcd(typeof(ControllerPauseTests).Assembly), _cluster.Member.Server.Options);

        Assert.True(await undo.WaitForExitAsync() == 0, undo.Errors);
        Assert.Equal("configmaps/settings", await _cluster.ListProdAsync());
    }

    /// <summary>Returns the revision before the deletion.</summary>
    private async Task<long> DeleteSettingsAsync(DateTimeOffset renewedAt, int durationSeconds = 1)
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await _cluster.PutAsync("namespaces/kube-system", Manifest.Of("system"));
        object time = _cluster.IsJson
            ? renewedAt.ToString("O", CultureInfo.InvariantCulture)
            : new Manifest((1, "seconds", (int)renewedAt.ToUnixTimeSeconds()));
        await _cluster.PutAsync(Lease, Manifest.Of(
            "lease", spec: new((1, "holderIdentity", "manager"), (2, "leaseDurationSeconds", durationSeconds), (4, "renewTime", time))));
        var revision = await _cluster.PutAsync(Settings, Manifest.Of("settings", owner: "prod"));
        await _cluster.DeleteAsync(Settings);
        return revision;
    }

    private async Task<string?> ReadHolderAsync(long revision = 0)
    {
        var key = new RegistryKeys(TestRegistry.Prefix).Encode(ManagerLease.Key);
        var pair = (await _cluster.Member.V3.Keys.RangeAsync(new() { Key = key, Revision = revision })).Kvs[0];
        return new StoredObject(ManagerLease.Key, pair).Spec?["holderIdentity"]?.Text;
    }
}
