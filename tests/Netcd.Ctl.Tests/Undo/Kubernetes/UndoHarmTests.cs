using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Undo.Kubernetes;

namespace Netcd.Ctl.Tests.Undo.Kubernetes;

/// <summary>An undo of Kubernetes objects holds back what would do harm, and its advice saves the data.</summary>
[Trait("Tier", "Integration")]
public sealed class UndoHarmTests : IDisposable
{
    private const string RetainDisk = """  kubectl patch pv disk -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'""";

    private readonly TestRegistry _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task A_pending_deletion_first_has_its_volume_retained_restarts_no_workload_and_can_be_cancelled()
    {
        await StartAsync();
        await _cluster.DefineAsync("things", "v1");
        await _cluster.PutAsync("persistentvolumes/disk", Manifest.Volume("Delete", "data", "data"));
        await _cluster.PutAsync("persistentvolumes/calm", Manifest.Volume("Delete", "calm", "calm"));
        await _cluster.PutAsync("persistentvolumeclaims/prod/data", Manifest.Claim("data", "disk"));
        await _cluster.PutAsync("persistentvolumeclaims/prod/calm", Manifest.Claim("calm", "calm"));
        await _cluster.PutAsync("configmaps/prod/settings", Manifest.Of("settings"));
        var revision = $"{await _cluster.PutAsync("deployments/prod/operator", Manifest.Of("operator"))}";
        await _cluster.DeleteAsync("deployments/prod/operator", "configmaps/prod/settings");
        await _cluster.PutAsync("persistentvolumeclaims/prod/data", Manifest.Claim("data", "disk", isTerminating: true));

        var output = await _cluster.UndoAsync(exitCode: 4, "--revision", revision);

        Assert.StartsWith("First, save the data", output, StringComparison.Ordinal);
        Assert.Equal(RetainDisk, output.Split('\n')[1]);
        Assert.DoesNotContain("patch pv calm", output, StringComparison.Ordinal);
        Assert.Equal("configmaps/settings persistentvolumeclaims/calm persistentvolumeclaims/data", await _cluster.ListProdAsync());
        await TestRegistry.FollowAsync(output);

        // The source does not have this one.
        await _cluster.PutAsync("example.com/things/prod/db", Manifest.Of("db", isTerminating: true));
        Assert.Contains(
            "! operator: it could finish the pending deletion of things.example.com/db",
            await _cluster.UndoAsync(exitCode: 4, "--revision", revision), StringComparison.Ordinal);
        await _cluster.RunAsync(exitCode: 4, "undo", "/registry/deployments/prod/operator", "--exact", "--revision", revision);
        await _cluster.DeleteAsync("example.com/things/prod/db");
        Assert.Contains("+ operator\n", await _cluster.UndoAsync(exitCode: 0, "--revision", revision), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_deletion_of_a_namespace_first_has_its_volume_retained_and_can_be_cancelled()
    {
        await StartAsync();
        await _cluster.PutAsync("persistentvolumes/disk", Manifest.Volume("Delete", "data", "data"));
        await _cluster.PutAsync("persistentvolumeclaims/prod/data", Manifest.Claim("data", "disk"));
        await _cluster.PutAsync("configmaps/prod/settings", Manifest.Of("settings"));
        var before = await _cluster.ListAsync();
        await _cluster.PutAsync("namespaces/prod", Manifest.Of("prod", isTerminating: true));
        await _cluster.DeleteAsync("configmaps/prod/settings");

        var output = await _cluster.UndoAsync(exitCode: 4);
        await TestRegistry.FollowAsync(output);

        Assert.Equal(RetainDisk, output.Split('\n')[1]);
        Assert.Equal(before.Values.Select(static pair => pair.Value), (await _cluster.ListAsync()).Values.Select(pair => pair.Value));
    }

    [Fact]
    public async Task Without_a_Lease_the_output_ends_with_the_restart_of_the_controller_manager_also_after_an_error()
    {
        await StartAsync();
        await _cluster.PutAsync("configmaps/prod/settings", Manifest.Of("settings", owner: "prod"));
        await _cluster.PutAsync("services/specs/prod/web", Manifest.Service("web", port: 30009));
        await _cluster.DeleteNamespaceAsync();
        await _cluster.PutAsync("services/specs/test/other", Manifest.Service("other", port: 30009));
        string[] undo = ["undo", TestRegistry.Prefix, "--namespace", "prod"];

        Assert.DoesNotContain(UndoSteps.Restart, (await _cluster.Member.RunAsync([.. undo, "--dry-run"])).Errors, StringComparison.Ordinal);
        var failed = await _cluster.Member.RunAsync(undo);
        var done = await _cluster.Member.RunAsync([.. undo, "--allow-conflicts"]);

        Assert.Equal((4, 0), (failed.ExitCode, done.ExitCode));
        Assert.All([failed, done], result => Assert.EndsWith($"{UndoSteps.Restart}\n", result.Errors, StringComparison.Ordinal));
        Assert.EndsWith("\n1 object put back.\n", done.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_secret_under_a_key_that_is_no_longer_in_use_comes_back_only_if_asked()
    {
        await StartAsync();
        await _cluster.Member.PutAsync("/registry/secrets/prod/new", "k8s:enc:aesgcm:v1:two:cipher");
        var revision = (await _cluster.Member.PutAsync("/registry/secrets/prod/old", "k8s:enc:aesgcm:v1:one:cipher")).Header.Revision;
        await _cluster.DeleteNamespaceAsync();
        await _cluster.Member.PutAsync("/registry/secrets/test/other", "k8s:enc:aesgcm:v1:two:other");

        var output = await _cluster.UndoAsync(exitCode: 4);
        await _cluster.RunAsync(exitCode: 4, "undo", "/registry/secrets/prod/old", "--exact", "--revision", $"{revision}");

        Assert.Contains("! old: none of the cluster's secrets has its encryption key aesgcm:v1:one. ", output, StringComparison.Ordinal);
        Assert.DoesNotContain("cipher", output, StringComparison.Ordinal);
        Assert.Equal("secrets/new", await _cluster.ListProdAsync());
        await _cluster.UndoAsync(exitCode: 0, "--allow-conflicts");
        Assert.Equal("secrets/new secrets/old", await _cluster.ListProdAsync());
    }

    [Theory]
    [InlineData(SourceKind.Backup)]
    [InlineData(SourceKind.Snapshot)]
    [InlineData(SourceKind.Cluster)]
    public async Task A_job_that_has_finished_since_runs_again_only_if_asked(SourceKind source)
    {
        await _cluster.StartAsync(source);
        var complete = new Manifest((1, "conditions[]", new Manifest((1, "type", "Complete"), (2, "status", "True"))));
        await _cluster.PutAsync("jobs/prod/invoices", Manifest.Of("invoices"));
        await _cluster.PutAsync("pods/prod/killed", Manifest.Of("killed"));
        var revision = await _cluster.PutAsync("jobs/prod/cut", Manifest.Of("cut"));
        await _cluster.PutAsync("jobs/prod/invoices", Manifest.Of("invoices", status: complete));
        await _cluster.PutAsync("pods/prod/killed", Manifest.Of("killed", status: new((1, "phase", "Failed")), isTerminating: true));
        await _cluster.DeleteAsync("jobs/prod/invoices", "jobs/prod/cut", "pods/prod/killed");

        var output = await _cluster.UndoAsync(exitCode: 0, "--revision", $"{revision}");

        Assert.Equal("jobs/cut pods/killed", await _cluster.ListProdAsync());
        await TestRegistry.FollowAsync(output);
        Assert.Equal("jobs/cut jobs/invoices pods/killed", await _cluster.ListProdAsync());
    }

    [Fact]
    public async Task A_partitioned_set_comes_after_its_revisions_which_get_their_owner_last()
    {
        await StartAsync();
        var strategy = new Manifest((2, "rollingUpdate", new Manifest((1, "partition", 1))));
        await _cluster.PutAsync(
            "statefulsets/prod/db",
            Manifest.Of("db", spec: new((7, "updateStrategy", strategy)), status: new((6, "currentRevision", "a"))));
        await _cluster.PutAsync("controllerrevisions/prod/a", Manifest.Of("a", "db"));
        await _cluster.DeleteNamespaceAsync();

        await _cluster.UndoAsync(exitCode: 0);

        var after = await _cluster.ListAsync();
        var (set, revision) = (after["statefulsets/prod/db"], after["controllerrevisions/prod/a"]);
        var before = await _cluster.Member.V3.Keys.RangeAsync(new RangeRequest { Key = revision.Key, Revision = set.CreateRevision - 1 });
        Assert.Empty(new StoredObject(default, Assert.Single(before.Kvs)).Owners);
        Assert.Equal("db", Assert.Single(new StoredObject(default, revision).Owners).Uid);
    }

    [Fact]
    public async Task An_exact_undo_of_an_object_checks_its_UID_its_owner_and_its_ports()
    {
        await StartAsync();
        await _cluster.PutAsync("ranges/servicenodeports", new((2, "range", "30000-32767"), (3, "data", new byte[] { 1 })));
        await _cluster.PutAsync("deployments/prod/web", Manifest.Of("good"));
        await _cluster.PutAsync("replicasets/prod/web-1", Manifest.Of("web-1", "good"));
        var revision = $"{await _cluster.PutAsync("services/specs/prod/web", Manifest.Service("service", port: 30009))}";
        await _cluster.DeleteAsync("deployments/prod/web", "replicasets/prod/web-1");
        await _cluster.PutAsync("deployments/prod/web", Manifest.Of("bad"));
        await _cluster.PutAsync("services/specs/prod/web", Manifest.Service("service", port: 30001));
        await _cluster.PutAsync("services/specs/test/other", Manifest.Service("other", port: 30009));
        var before = await _cluster.ListAsync();

        var refused = await UndoAsync(exitCode: 4, "deployments/prod/web");
        Assert.Contains(
            "its owner Thing good is missing", await UndoAsync(exitCode: 4, "replicasets/prod/web-1"), StringComparison.Ordinal);
        Assert.Contains(
            "test/other now has its node port", await UndoAsync(exitCode: 4, "services/specs/prod/web"), StringComparison.Ordinal);
        Assert.Equal(before, await _cluster.ListAsync());

        Assert.Contains("\n  kubectl delete deployments/web --namespace prod\n", refused, StringComparison.Ordinal);
        await _cluster.DeleteAsync("deployments/prod/web", "services/specs/test/other");
        await TestRegistry.FollowAsync(refused);
        await UndoAsync(exitCode: 0, "services/specs/prod/web");
        Assert.Equal("deployments/web replicasets/web-1 services/specs/web", await _cluster.ListProdAsync());
        Assert.Equal(513, (int)new RangeAllocation(new(default, (await _cluster.ListAsync())["ranges/servicenodeports"])).Bits);

        Task<string> UndoAsync(int exitCode, string key) =>
            _cluster.RunAsync(exitCode, "undo", TestRegistry.Prefix + key, "--exact", "--revision", revision);
    }

    [Fact]
    public async Task An_exact_undo_deletes_a_newer_object_only_if_asked()
    {
        await StartAsync();
        var revision = await _cluster.PutAsync("persistentvolumeclaims/prod/data", Manifest.Claim("data", "disk")) - 1;
        string[] undo = ["undo", "/registry/persistentvolumeclaims/prod/data", "--exact", "--revision", $"{revision}"];

        Assert.Contains("so undo would delete it", await _cluster.RunAsync(exitCode: 4, undo), StringComparison.Ordinal);
        Assert.Equal("persistentvolumeclaims/data", await _cluster.ListProdAsync());
        await _cluster.RunAsync(exitCode: 0, [.. undo, "--allow-conflicts"]);
        Assert.Equal("", await _cluster.ListProdAsync());
    }

    [Theory]
    [InlineData(SourceKind.Cluster)]
    [InlineData(SourceKind.Snapshot)]
    [InlineData(SourceKind.Backup)]
    public async Task An_exact_undo_refuses_a_terminating_version_and_prints_the_revision_before_it(SourceKind source)
    {
        const string Key = "persistentvolumes/disk";
        await _cluster.StartAsync(source);
        await _cluster.PutAsync("namespaces/kube-system", Manifest.Of("system"));
        var active = await _cluster.PutAsync(Key, Manifest.Of("disk"));
        var before = (await _cluster.ListAsync())[Key].Value;
        await _cluster.PutAsync(Key, Manifest.Of("disk", isTerminating: true));
        var last = await _cluster.PutAsync(Key, Manifest.Of("disk", status: new((1, "phase", "Released")), isTerminating: true));
        string[] undo = ["undo", TestRegistry.Prefix + Key, "--exact", "--revision", $"{last}"];
        await _cluster.RunAsync(exitCode: 4, undo); // It is unchanged since then, and about to go.
        await _cluster.DeleteAsync(Key);

        var refusal = await _cluster.RunAsync(exitCode: 4, undo);

        Assert.DoesNotContain(Key, (await _cluster.ListAsync()).Keys);
        Assert.Contains($"--exact --revision {active}", refusal, StringComparison.Ordinal);
        Assert.Contains(
            "already being deleted", await _cluster.RunAsync(exitCode: 0, [.. undo, "--allow-conflicts"]), StringComparison.Ordinal);
        Assert.Contains(Key, (await _cluster.ListAsync()).Keys);
        await TestRegistry.FollowAsync(refusal);
        Assert.Equal(before, (await _cluster.ListAsync())[Key].Value);
    }

    [Fact]
    public async Task An_exact_undo_only_warns_of_a_terminating_object_that_is_no_definition_or_volume()
    {
        const string Key = "configmaps/prod/settings";
        await _cluster.StartAsync(SourceKind.Snapshot);
        await _cluster.PutAsync("namespaces/kube-system", Manifest.Of("system"));
        await _cluster.PutAsync("namespaces/prod", Manifest.Of("prod"));
        var last = await _cluster.PutAsync(Key, Manifest.Of("settings", isTerminating: true));
        await _cluster.DeleteAsync(Key);

        var said = await _cluster.RunAsync(exitCode: 0, ["undo", TestRegistry.Prefix + Key, "--exact", "--revision", $"{last}"]);

        Assert.Contains("Warning: ", said, StringComparison.Ordinal);
        Assert.Contains(Key, (await _cluster.ListAsync()).Keys);
    }

    [Theory]
    [InlineData("/registry/")]
    [InlineData("/reg")]
    [InlineData("/registry/configmaps/")]
    public async Task Kubernetes_is_recognised_after_all_of_its_keys_were_deleted(string prefix)
    {
        await StartAsync();
        var revision = await _cluster.PutAsync("configmaps/prod/settings", Manifest.Of("settings", owner: "prod"));
        await _cluster.DeleteAsync([.. (await _cluster.ListAsync()).Keys]);

        var output = await _cluster.RunAsync(exitCode: 0, "undo", prefix, "--revision", $"{revision}", "--yes");

        Assert.Contains("has Kubernetes objects", output, StringComparison.Ordinal);
        Assert.Contains(UndoSteps.Restart, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_printed_command_omits_the_login_of_a_URL()
    {
        await StartAsync();
        await _cluster.PutAsync("namespaces/prod", Manifest.Of("prod", isTerminating: true));
        var url = _cluster.Member.Url;

        var refused = await Netcdctl.RunAsync(
            "netcdctl",
            [.. Netcdctl.TimeoutFlags, "--endpoints", url.Replace("://", "://root:secret@", StringComparison.Ordinal), "undo", "/registry/",
                "--namespace", "prod"],
            input: "");

        Assert.DoesNotContain("secret", refused.Errors, StringComparison.Ordinal);
        await TestRegistry.FollowAsync(refused.Errors);
    }

    [Theory]
    [InlineData("/registry/", true, "n\n", false)]
    [InlineData("/registry", true, "", false)]
    [InlineData("/registry/configmaps/", true, "y\n", true)]
    [InlineData("/registry/", false, "y\n", false)]
    [InlineData("/registry/configmaps/", false, "y\n", false)]
    [InlineData("/registry/configmaps/prod/", false, "n\n", true)]
    public async Task Without_a_namespace_a_terminal_is_asked_and_a_script_is_refused(
        string prefix, bool isTerminal, string typed, bool goesOn)
    {
        await StartAsync();
        var revision = await _cluster.PutAsync("configmaps/prod/settings", Manifest.Of("settings"));
        await _cluster.DeleteAsync("configmaps/prod/settings");
        await _cluster.PutAsync("configmaps/prod/newer", Manifest.Of("newer"));
        await _cluster.PutAsync("configmaps/test/newer", Manifest.Of("neighbour"));
        using var output = new StringWriter();
        using var console = new Terminal(new MemoryStream([.. typed.Select(static letter => (byte)letter)]), output, output)
        {
            IsInputTerminal = isTerminal,
            IsErrorTerminal = true,
        };

        var exitCode = await Program.RunAsync(
            "netcdctl", ["--endpoints", _cluster.Member.Url, .. Netcdctl.TimeoutFlags, "undo", prefix, "--revision", $"{revision}"],
            console, new Dictionary<string, string>());

        Assert.Equal(goesOn ? (0, "configmaps/settings") : (1, "configmaps/newer"), (exitCode, await _cluster.ListProdAsync()));
        Assert.Contains("add --namespace", $"{output}", StringComparison.Ordinal);
        Assert.Equal(
            isTerminal, $"{output}".Contains("create 1 key, overwrite 0 keys, delete 2 keys. Go on?", StringComparison.Ordinal));
        Assert.Equal(!isTerminal && !goesOn, $"{output}".Contains("2 keys. If that is meant, add --yes.", StringComparison.Ordinal));
    }

    private async Task StartAsync()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await _cluster.PutAsync("namespaces/kube-system", Manifest.Of("system"));
    }
}
