namespace Netcd.Ctl.Tests.Undo.Kubernetes;

/// <summary>OpenShift keeps the objects of a namespace below two prefixes.</summary>
[Trait("Tier", "Integration")]
public sealed class OpenShiftTests : IDisposable
{
    private const string Space = "/kubernetes.io/namespaces/shop";
    private const string Route = "/openshift.io/routes/shop/web";
    private const string Config = "/openshift.io/deploymentconfigs/shop/web";
    private const string Controller = "/kubernetes.io/controllers/shop/web-1";

    private static readonly string[] Shop = ["/kubernetes.io/", "--namespace", "shop"];

    private readonly TestRegistry _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(SourceKind.Backup)]
    [InlineData(SourceKind.Snapshot)]
    [InlineData(SourceKind.Cluster)]
    public async Task A_namespace_comes_back_with_its_routes_and_an_owner_together_with_what_it_owns(SourceKind source)
    {
        await StartAsync(source);
        await _cluster.PutJsonAsync("/openshift.io/routes/other/web", "route.openshift.io/v1 Route");
        await _cluster.PutJsonAsync("/mine/routes/shop/web", "route.openshift.io/v1 Route");
        await _cluster.PutJsonAsync(Space, "v1 Namespace", "'metadata':{'deletionTimestamp':'now'}");
        foreach (var key in (string[])[Route, Config, Controller, "/openshift.io/routes/other/web", "/mine/routes/shop/web", Space])
        {
            await _cluster.Member.DeleteAsync(key);
        }

        var output = await _cluster.RunAsync(exitCode: 0, ["undo", .. Shop]);

        var after = (await _cluster.Member.RangeAsync("/")).ToDictionary(static pair => pair.Key.ToStringUtf8());
        Assert.Contains("\nroutes\n  + web\n", output, StringComparison.Ordinal);
        Assert.Equal(
            [Controller, Space, Config, Route], after.Keys.Except(["/kubernetes.io/namespaces/kube-system", "/registry/namespaces/prod"]));
        Assert.Equal(after[Config].CreateRevision, after[Controller].CreateRevision);
    }

    [Fact]
    public async Task A_route_is_listed_named_and_updated_like_any_object()
    {
        var revision = $"{await StartAsync(SourceKind.Cluster)}";
        await _cluster.PutJsonAsync(Route, "route.openshift.io/v1 Route", "'spec':{'host':'wrong'},'status':{'host':'live'}");
        await _cluster.Member.DeleteAsync(Controller);

        await _cluster.RunAsync(exitCode: 0, "undo", Route, "--exact", "--revision", revision);
        await _cluster.RunAsync(exitCode: 0, "undo", Controller, "--exact", "--revision", revision); // Its owner is found.

        Assert.Matches("host: right\n(?s:.*)host: live\n", await _cluster.RunAsync(exitCode: 0, ["get", .. Shop, "--only", "route/web"]));
        await _cluster.Member.DeleteAsync(Route);
        Assert.EndsWith(
            "DELETE routes/web\n", await _cluster.RunAsync(exitCode: 0, ["archive", "changes", .. Shop]), StringComparison.Ordinal);
        Assert.Contains(
            $"\"{Route}\"", await _cluster.RunAsync(exitCode: 0, ["undo", .. Shop, "--only", "routes/web", "--output", "json"]),
            StringComparison.Ordinal);
        Assert.Contains("2 keys below /openshift.io/", await _cluster.RunAsync(exitCode: 0, ["export", .. Shop]), StringComparison.Ordinal);
        Assert.Contains(
            "right", await _cluster.RunAsync(exitCode: 0, "export", "/openshift.io/", "--namespace", "shop"), StringComparison.Ordinal);
    }

    private async Task<long> StartAsync(SourceKind source)
    {
        await _cluster.StartAsync(source);
        await _cluster.PutJsonAsync("/kubernetes.io/namespaces/kube-system", "v1 Namespace");
        await _cluster.PutJsonAsync(Space, "v1 Namespace");
        await _cluster.PutJsonAsync(Config, "apps.openshift.io/v1 DeploymentConfig", "'metadata':{'uid':'config'}");
        await _cluster.PutJsonAsync(
            Controller, "v1 ReplicationController", "'metadata':{'ownerReferences':[{'name':'web','uid':'config','controller':true}]}");
        return await _cluster.PutJsonAsync(Route, "route.openshift.io/v1 Route", "'spec':{'host':'right'}");
    }
}
