using Netcd.Ctl.Tools.Undo.Kubernetes;

namespace Netcd.Ctl.Tests.Undo.Kubernetes;

/// <summary>The undo of objects by their names, kinds and labels. There is no Lease, so a restart shows as a request for one.</summary>
[Trait("Tier", "Integration")]
public sealed class NamedObjectUndoTests : IDisposable
{
    private const string Definition = $"{TestRegistry.Definitions}/dbs.example.com";
    private const string Orders = "example.com/dbs/prod/orders";
    private const string OwnedByOrders = "'metadata':{'ownerReferences':[{'kind':'Db','name':'orders','uid':'orders','controller':true}]}";

    private readonly TestRegistry _cluster = new();

    public static TheoryData<SourceKind> Sources => [.. Enum.GetValues<SourceKind>()];

    public void Dispose() => _cluster.Dispose();

    [Theory, MemberData(nameof(Sources))]
    public async Task A_named_object_is_reverted_with_its_live_status_and_nothing_else_is(SourceKind source)
    {
        await StartAsync(source);
        var revision = await WriteAsync(version: 1);
        await WriteAsync(version: 2);
        var undo = $"undo --namespace prod --only deploy/web --only clusterrole/web --revision {revision}";

        Assert.Contains("  ~ web\n    @@ ", await RunAsync(0, $"{undo} --dry-run"), StringComparison.Ordinal);
        await RunAsync(0, $"undo --namespace prod --only deploy --revision {revision}");
        Assert.Contains("has no deployments/wbe in prod", await RunAsync(1, $"{undo} --only deploy/wbe"), StringComparison.Ordinal);
        Assert.Contains("\"spec\":{\"n\":2}", await ReadAsync("deployments/prod/web"), StringComparison.Ordinal);
        Assert.EndsWith("2 objects put back.\n", await RunAsync(0, undo), StringComparison.Ordinal);

        Assert.Matches("\"spec\":{\"n\":1}.*\"status\":{\"n\":2}", await ReadAsync("deployments/prod/web"));
        Assert.Contains("\"spec\":{\"n\":1}", await ReadAsync("clusterroles/web"), StringComparison.Ordinal);
        Assert.Contains("\"spec\":{\"n\":2}", await ReadAsync("deployments/prod/other"), StringComparison.Ordinal);
        Assert.EndsWith("0 objects put back.\n", await RunAsync(0, undo), StringComparison.Ordinal);

        async Task<long> WriteAsync(int version)
        {
            var fields = $"'spec':{{'n':{version}}},'status':{{'n':{version}}}";
            await _cluster.PutJsonAsync("deployments/prod/other", "apps/v1 Deployment", fields);
            await _cluster.PutJsonAsync("clusterroles/web", "rbac.authorization.k8s.io/v1 ClusterRole", fields);
            return await _cluster.PutJsonAsync("deployments/prod/web", "apps/v1 Deployment", fields);
        }
    }

    [Fact]
    public async Task A_named_object_that_was_recreated_fails_until_the_new_one_is_deleted()
    {
        await StartAsync(SourceKind.Cluster);
        var undo = $"undo --namespace prod --only cm/a --revision {await _cluster.PutJsonAsync("configmaps/prod/a", "v1 ConfigMap")}";
        await _cluster.DeleteAsync("configmaps/prod/a");
        await _cluster.PutJsonAsync("configmaps/prod/a", "v1 ConfigMap", "'metadata':{'uid':'new'}");

        Assert.Contains("! a: it was recreated", await RunAsync(4, undo), StringComparison.Ordinal);
        await _cluster.DeleteAsync("configmaps/prod/a");
        Assert.Contains("+ a\n", await RunAsync(0, undo), StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task A_definition_brings_back_its_objects_in_one_run_and_without_a_restart(SourceKind source)
    {
        await DefineAsync(source);
        await _cluster.PutJsonAsync("namespaces/test", "v1 Namespace");
        await _cluster.PutJsonAsync("example.com/dbs/test/other", "example.com/v1 Db");
        var before = await _cluster.ListAsync();
        await _cluster.PutJsonAsync(
            Definition, "apiextensions.k8s.io/v1 CustomResourceDefinition", "'metadata':{'deletionTimestamp':'now'}");
        await _cluster.DeleteAsync(Orders, "example.com/dbs/test/other", Definition);

        var done = await RunAsync(0, "undo --only crd/dbs.example.com");

        Assert.EndsWith(
            "dbs.example.com\n  + orders in prod\n  + other in test\n", done.Split("This restores")[0], StringComparison.Ordinal);
        Assert.DoesNotMatch("aggregated|restart", done);
        Assert.Equal(
            before.Select(static one => (one.Key, one.Value.Value)),
            (await _cluster.ListAsync()).Select(static one => (one.Key, one.Value.Value)));
    }

    [Fact]
    public async Task The_key_of_a_definition_names_the_command_for_its_objects_and_a_lost_namespace_its_own()
    {
        await DefineAsync(SourceKind.Cluster);
        await _cluster.PutJsonAsync("namespaces/test", "v1 Namespace");
        var revision = await _cluster.PutJsonAsync("example.com/dbs/test/other", "example.com/v1 Db");
        await _cluster.DeleteAsync(Orders, "example.com/dbs/test/other", Definition);

        var exact = await RunAsync(0, $"undo /registry/{Definition} --exact --revision {revision}");
        await TestRegistry.FollowAsync(exact);
        await _cluster.DeleteAsync("example.com/dbs/test/other", "namespaces/test");
        await TestRegistry.FollowAsync(await RunAsync(4, $"undo --only crd/dbs.example.com --revision {revision}"));

        Assert.DoesNotContain("aggregated", exact, StringComparison.Ordinal);
        Assert.Equal(2, (await _cluster.ListAsync()).Keys.Count(static key => key.StartsWith("example.com/", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("--namespace prod --only db/orders", false)]
    [InlineData("--namespace prod --only db/orders", true)]
    [InlineData($"/registry/{Orders} --exact", true)]
    public async Task An_owner_needs_a_restart_even_if_its_dependent_is_left_to_its_controller(string flags, bool isOwnerOnlyLater)
    {
        var defined = await DefineAsync(SourceKind.Cluster);
        var owning = await _cluster.PutJsonAsync("pods/prod/db", "v1 Pod", OwnedByOrders);
        await _cluster.DeleteAsync(Orders, "pods/prod/db");

        var done = await RunAsync(0, $"undo {flags} --revision {(isOwnerOnlyLater ? defined : owning)}");

        Assert.Contains(UndoSteps.Restart, done, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-A -l app=web", "configmaps/prod/a configmaps/test/a")]
    [InlineData("--namespace prod --only cm", "configmaps/prod/a configmaps/prod/b")]
    [InlineData("-A", "configmaps/prod/a configmaps/prod/b configmaps/test/a")]
    [InlineData("--only clusterroles", "clusterroles/a")]
    public async Task A_kind_or_a_selector_brings_back_what_is_missing(string flags, string expected)
    {
        string[] keys = ["clusterroles/a", "configmaps/prod/a", "configmaps/prod/b", "configmaps/test/a"];
        await StartAsync(SourceKind.Cluster);
        var revision = await _cluster.PutJsonAsync("namespaces/test", "v1 Namespace");
        foreach (var key in keys)
        {
            revision = await _cluster.PutJsonAsync(key, "v1 Thing", key[^1] == 'a' ? "'metadata':{'labels':{'app':'web'}}" : "");
        }

        await _cluster.DeleteAsync(keys);

        Assert.Contains("give the point in time", await RunAsync(1, $"undo {flags}"), StringComparison.Ordinal);
        Assert.DoesNotContain("restart", await RunAsync(0, $"undo {flags} --revision {revision}"), StringComparison.Ordinal);
        Assert.Equal(expected.Split(' '), keys.Intersect((await _cluster.ListAsync()).Keys));
    }

    [Theory]
    [InlineData("persistentvolumes/", "persistentvolumes/disk: its claim prod/data would be gone")]
    [InlineData("persistentvolumeclaims/prod/", "persistentvolumeclaims/data in prod: its volume disk is now claimed by prod/new")]
    public async Task A_prefix_gets_the_checks_of_claims_and_volumes(string prefix, string reason)
    {
        await StartAsync(SourceKind.Cluster);
        await _cluster.PutAsync("persistentvolumes/disk", Manifest.Volume("Delete", "data", "data"));
        var revision = await _cluster.PutAsync("persistentvolumeclaims/prod/data", Manifest.Claim("data", "disk"));
        await _cluster.PutAsync("persistentvolumes/disk", Manifest.Volume("Retain", "new", "new"));
        await _cluster.DeleteAsync("persistentvolumeclaims/prod/data");

        Assert.Contains(reason, await RunAsync(4, $"undo /registry/{prefix} --yes --revision {revision}"), StringComparison.Ordinal);
        await RunAsync(0, $"undo /registry/{prefix} --yes --revision {revision} --allow-conflicts --dry-run");
        await RunAsync(0, $"undo /registry/ --yes --revision {revision}"); // Together, the two fit.
    }

    [Fact]
    public async Task A_prefix_deletes_a_newer_claim_only_once_its_volume_is_retained()
    {
        await StartAsync(SourceKind.Cluster);
        var revision = await _cluster.PutAsync("persistentvolumes/disk", Manifest.Volume("Delete", "data", "data"));
        await _cluster.PutAsync("persistentvolumeclaims/prod/data", Manifest.Claim("data", "disk"));
        var undo = $"undo /registry/persistentvolumeclaims/prod/ --revision {revision}";

        Assert.Contains("Set the policy Retain first", await RunAsync(4, undo), StringComparison.Ordinal);
        await _cluster.PutAsync("persistentvolumes/disk", Manifest.Volume("Retain", "data", "data"));
        await RunAsync(0, undo);

        Assert.Equal("", await _cluster.ListProdAsync());
    }

    private async Task StartAsync(SourceKind source)
    {
        await _cluster.StartAsync(source);
        await _cluster.PutJsonAsync("namespaces/kube-system", "v1 Namespace");
    }

    private async Task<long> DefineAsync(SourceKind source)
    {
        await StartAsync(source);
        await _cluster.PutJsonAsync(
            Definition, "apiextensions.k8s.io/v1 CustomResourceDefinition",
            "'spec':{'scope':'Namespaced','names':{'kind':'Db'},'versions':[{'name':'v1'}]}");
        return await _cluster.PutJsonAsync(Orders, "example.com/v1 Db");
    }

    private Task<string> RunAsync(int exitCode, string line) => _cluster.RunAsync(exitCode, line.Split(' '));

    private async Task<string> ReadAsync(string key) => (await _cluster.ListAsync())[key].Value.ToStringUtf8();
}
