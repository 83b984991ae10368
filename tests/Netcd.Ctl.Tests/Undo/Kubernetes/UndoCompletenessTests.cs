using Netcd.Ctl.Tests.Past;
using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tests.Undo.Kubernetes;

/// <summary>An undo names what is not back, and its printed steps bring that back.</summary>
[Trait("Tier", "Integration")]
public sealed class UndoCompletenessTests : IDisposable
{
    private const string Release = "secrets/prod/sh.helm.release.v1.shop.v1";

    private readonly TestRegistry _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(SourceKind.Backup, false)]
    [InlineData(SourceKind.Snapshot, false)]
    [InlineData(SourceKind.Snapshot, true)]
    [InlineData(SourceKind.Cluster, false)]
    [InlineData(SourceKind.Cluster, true)]
    public async Task What_Helm_has_deleted_before_the_namespace_comes_back_with_the_printed_command(SourceKind source, bool isEtcd)
    {
        await (isEtcd ? _cluster.StartEtcdAsync(source) : _cluster.StartAsync(source));
        await _cluster.PutAsync(Release, Manifest.Of("release", status: new((1, "label", "pending"))));
        await _cluster.PutAsync("deployments/prod/web", Manifest.Of("web"));
        await _cluster.PutAsync("replicasets/prod/web-1", Manifest.Of("web-1", "web"));
        await _cluster.PutAsync("configmaps/prod/last", Manifest.Of("last"));
        await _cluster.PutAsync("configmaps/prod-eu/other", Manifest.Of("other"));
        var revision = await _cluster.PutAsync(Release, Manifest.Of("release", status: new((1, "label", "deployed"))));
        var before = await _cluster.ListAsync();
        await _cluster.PutAsync(Release, Manifest.Of("release", status: new((1, "label", "uninstalling"))));
        await _cluster.DeleteAsync("deployments/prod/web", "replicasets/prod/web-1", Release, "configmaps/prod-eu/other");
        await _cluster.DeleteNamespaceAsync();

        var output = await _cluster.UndoAsync(exitCode: 0);

        Assert.Equal("configmaps/last", await _cluster.ListProdAsync());
        Assert.Matches($"--revision {revision} --only secrets/sh.helm.release.v1.shop.v1 --only deployments/web( --[bs].*)?\n", output);
        await TestRegistry.FollowAsync(output);
        Assert.Equal(
            before.Where(static one => one.Key != "configmaps/prod-eu/other").Select(static one => one.Value.Value),
            (await _cluster.ListAsync()).Values.Select(static pair => pair.Value));
    }

    [Fact]
    public async Task An_object_in_CBOR_brings_back_what_it_owns_and_a_damaged_one_says_that_it_cannot()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await _cluster.DefineAsync("dbs", "v1");
        var stored = TestObjects.Cbor("""{"apiVersion":"example.com/v1","kind":"Db","metadata":{"name":"orders","uid":"db"}}""");
        await _cluster.PutBytesAsync("example.com/dbs/prod/orders", stored);
        await _cluster.PutBytesAsync("example.com/dbs/prod/cut", stored[..^1]);
        await _cluster.PutAsync("persistentvolumeclaims/prod/data", Manifest.Of("data", owner: "db"));
        await _cluster.DeleteAsync("example.com/dbs/prod/cut", "example.com/dbs/prod/orders", "persistentvolumeclaims/prod/data");

        var whole = await _cluster.UndoAsync(exitCode: 0, "--only", "dbs.example.com/orders");
        Assert.Equal("example.com/dbs/orders persistentvolumeclaims/data", await _cluster.ListProdAsync());
        Assert.Equal(stored, (await _cluster.ListAsync())["example.com/dbs/prod/orders"].Value);

        var damaged = await _cluster.UndoAsync(exitCode: 4, "--only", "dbs.example.com/cut");
        Assert.Contains("What dbs.example.com/cut owns is unknown, since it is damaged: invalid CBOR.", damaged, StringComparison.Ordinal);
        Assert.DoesNotContain("ncrypted", whole + damaged, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_claim_on_an_empty_volume_fails_the_undo_until_the_steps_are_taken()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await InstallAsync("full");
        await _cluster.DeleteNamespaceAsync();
        await _cluster.PutAsync("namespaces/prod", Manifest.Of("second"));
        await InstallAsync("empty");

        var output = await _cluster.UndoAsync(exitCode: 4);

        Assert.Contains("! data-db-0: a new claim has this name, but the data is on the volume full\n", output, StringComparison.Ordinal);
        Assert.Contains(
            """
              kubectl patch pv empty -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
              kubectl patch pv full -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
              kubectl delete --namespace prod --ignore-not-found --cascade=orphan statefulsets/db
              kubectl delete --namespace prod --ignore-not-found pods/db-0 persistentvolumeclaims/data-db-0
            """,
            output, StringComparison.Ordinal);
        await _cluster.DeleteAsync("statefulsets/prod/db", "persistentvolumeclaims/prod/data-db-0");
        await TestRegistry.FollowAsync(output);
        Assert.Equal("persistentvolumeclaims/data-db-0 statefulsets/db", await _cluster.ListProdAsync());
        Assert.Equal("full", new StoredObject(default, (await _cluster.ListAsync())["persistentvolumeclaims/prod/data-db-0"]).Uid);

        async Task InstallAsync(string volume)
        {
            var template = new Manifest((1, "metadata", new Manifest((1, "name", "data"))));
            await _cluster.PutAsync($"persistentvolumes/{volume}", Manifest.Volume("Retain", "data-db-0", volume));
            await _cluster.PutAsync("persistentvolumeclaims/prod/data-db-0", Manifest.Claim(volume, volume));
            await _cluster.PutAsync(
                "statefulsets/prod/db", Manifest.Of($"db-{volume}", spec: new((4, "volumeClaimTemplates[]", template))));
        }
    }

    [Fact]
    public async Task A_retained_volume_without_its_object_fails_the_undo_until_that_is_back()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await _cluster.PutAsync("persistentvolumes/share", Manifest.Volume("Retain", "data", "data"));
        await _cluster.PutAsync("persistentvolumeclaims/prod/data", Manifest.Claim("data", "share"));
        await _cluster.DeleteNamespaceAsync();
        await _cluster.DeleteAsync("persistentvolumes/share");

        await _cluster.UndoAsync(exitCode: 4);
        await TestRegistry.FollowAsync(await _cluster.UndoAsync(exitCode: 4));

        Assert.Contains("persistentvolumes/share", (await _cluster.ListAsync()).Keys);
        await _cluster.UndoAsync(exitCode: 0);
    }

    [Fact]
    public async Task A_missing_owner_of_the_namespace_is_named_before_any_write()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await _cluster.PutAsync("example.com/tenants/shop", Manifest.Of("shop"));
        await _cluster.PutAsync("namespaces/prod", Manifest.Of("prod", "shop"));
        await _cluster.DeleteAsync("example.com/tenants/shop");
        var revision = $"{await _cluster.PutAsync("configmaps/prod/settings", Manifest.Of("settings"))}";
        await _cluster.DeleteNamespaceAsync();

        Assert.Contains("Thing shop is not in", await _cluster.UndoAsync(exitCode: 4, "--revision", revision), StringComparison.Ordinal);
        var output = await _cluster.UndoAsync(exitCode: 4);

        Assert.Contains("prod cannot be put back: its owner Thing shop is missing", output, StringComparison.Ordinal);
        Assert.Empty(await _cluster.ListAsync());
        await TestRegistry.FollowAsync(output);
        await _cluster.UndoAsync(exitCode: 0, "--revision", revision);
        Assert.Equal("configmaps/settings", await _cluster.ListProdAsync());
    }

    [Fact]
    public async Task After_an_earlier_undo_an_outdated_object_comes_back_only_if_asked()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await _cluster.PutAsync("configmaps/prod/settings", Manifest.Of("old"));
        await _cluster.DeleteNamespaceAsync();
        await _cluster.UndoAsync(exitCode: 0);
        await _cluster.PutAsync("configmaps/prod/settings", Manifest.Of("new"));
        await _cluster.DeleteAsync("configmaps/prod/settings");

        Assert.Contains("add --only configmaps/settings;", await _cluster.UndoAsync(exitCode: 4), StringComparison.Ordinal);
        Assert.Equal("", await _cluster.ListProdAsync());
        await _cluster.UndoAsync(exitCode: 0, "--only", "configmaps/settings");
        Assert.Equal("new", new StoredObject(default, (await _cluster.ListAsync())["configmaps/prod/settings"]).Uid);
    }

    [Fact]
    public async Task An_object_may_be_named_as_kubectl_names_it()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        var names = new Manifest((2, "singular", "policy"), (3, "shortNames[]", "pol"), (4, "kind", "Policy"));
        await _cluster.PutAsync($"{TestRegistry.Definitions}/policies.example.com", Manifest.Of("com", spec: new((3, "names", names))));
        names = new Manifest((4, "kind", "Policy"));
        await _cluster.PutAsync($"{TestRegistry.Definitions}/policies.example.org", Manifest.Of("org", spec: new((3, "names", names))));
        (string Typed, string Key)[] objects =
        [
            ("deployment/a", "deployments/prod/a"), ("deploy/b", "deployments/prod/b"), ("Deployment.apps/c", "deployments/prod/c"),
            ("svc/d", "services/specs/prod/d"), ("ingress.networking.k8s.io/e", "ingress/prod/e"), ("pol/f", "example.com/policies/prod/f"),
            ("policy.example.org/g", "example.org/policies/prod/g"),
        ];
        foreach (var (typed, key) in objects)
        {
            await _cluster.PutAsync(key, Manifest.Of(typed));
        }

        var before = await _cluster.ListProdAsync();
        await _cluster.DeleteNamespaceAsync();

        Assert.Contains(
            "Give policies.example.com or policies.example.org", await _cluster.UndoAsync(exitCode: 1, "--only", "policy/f"),
            StringComparison.Ordinal);
        await _cluster.UndoAsync(exitCode: 0, ["--only", "ns/prod", .. objects.SelectMany(static one => new[] { "--only", one.Typed })]);

        Assert.Equal(before, await _cluster.ListProdAsync());
    }

    [Fact]
    public async Task Only_the_named_objects_come_back_with_what_they_own()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await _cluster.DefineAsync("things", "v1");
        await _cluster.PutAsync("deployments/prod/web", Manifest.Of("web"));
        await _cluster.PutAsync("replicasets/prod/web-1", Manifest.Of("web-1", "web"));
        await _cluster.PutAsync("deployments/prod/api", Manifest.Of("api"));
        await _cluster.PutAsync("services/specs/prod/web", Manifest.Of("service"));
        await _cluster.PutAsync("example.com/things/prod/a", Manifest.Of("a"));
        await _cluster.PutAsync("statefulsets/prod/db", Manifest.Of("db"));
        await _cluster.PutAsync("persistentvolumeclaims/prod/data-db-0", Manifest.Of("data"));
        await _cluster.PutAsync("namespaces/prod", Manifest.Of("prod", isTerminating: true));
        await _cluster.DeleteAsync("replicasets/prod/web-1");
        await _cluster.DeleteNamespaceAsync();

        Assert.Contains("add --only namespaces/prod", await UndoAsync(exitCode: 4, "deployments/web"), StringComparison.Ordinal);
        Assert.Contains("no deletion of deploi/web", await UndoAsync(exitCode: 1, "deploi/web"), StringComparison.Ordinal);
        Assert.Contains(
            "--only persistentvolumeclaims/data-db-0", await UndoAsync(exitCode: 4, "namespaces/prod", "statefulsets/db"),
            StringComparison.Ordinal);
        Assert.DoesNotContain(
            "api", await UndoAsync(exitCode: 0, "deployments/web", "services/web", "things.example.com/a"), StringComparison.Ordinal);

        Assert.Equal("deployments/web example.com/things/a replicasets/web-1 services/specs/web", await _cluster.ListProdAsync());

        Task<string> UndoAsync(int exitCode, params string[] only) =>
            _cluster.UndoAsync(exitCode, [.. only.SelectMany(static name => new[] { "--only", name })]);
    }

    [Theory]
    [InlineData(SourceKind.Backup)]
    [InlineData(SourceKind.Snapshot)]
    [InlineData(SourceKind.Cluster)]
    public async Task The_changes_of_a_namespace_show_the_start_of_a_deletion(SourceKind source)
    {
        await _cluster.StartAsync(source);
        await _cluster.PutAsync("services/specs/prod/web", Manifest.Of("web"));
        await _cluster.PutAsync("events/prod/noise", Manifest.Of("event"));
        await _cluster.PutAsync("services/specs/prod-eu/web", Manifest.Of("other"));
        await _cluster.PutAsync("services/specs/prod/web", Manifest.Of("web", isTerminating: true));
        await _cluster.PutAsync("services/specs/prod/web", Manifest.Of("web", isTerminating: true));
        await _cluster.DeleteAsync("services/specs/prod/web");

        var lines = (await _cluster.RunAsync(exitCode: 0, "archive", "changes", "--namespace", "prod")).Split('\n');

        Assert.Equal(
            [
                "2  CREATE namespaces/prod", "3  CREATE services/web", "6  TERMINATE services/web", "7  UPDATE services/web",
                "8  DELETE services/web",
            ],
            lines.Where(static line => line.Contains('/', StringComparison.Ordinal)).Select(static line => line.Split("revision ")[^1]));
    }
}
