using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Undo.Kubernetes;

namespace Netcd.Ctl.Tests.Undo.Kubernetes;

/// <summary>Tests <c>undo --namespace</c> on a real member. <c>eng/checks/kubernetes/run.sh</c> runs it under real controllers.</summary>
[Trait("Tier", "Integration")]
public sealed class NamespaceUndoTests : IDisposable
{
    private const string Prefix = TestRegistry.Prefix;

    private readonly TestRegistry _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deleted_namespace_comes_back_in_an_order_that_no_controller_acts_on(bool isJson)
    {
        _cluster.IsJson = isJson;
        await _cluster.StartAsync(SourceKind.Backup, "--max-txn-ops", "6");
        await _cluster.DefineAsync("things", "v1");
        await _cluster.PutAsync("ranges/servicenodeports", new((2, "range", "30000-32767"), (3, "data", new byte[] { 1 })));
        await _cluster.PutAsync("serviceaccounts/prod/default", Manifest.Of("account"));
        await _cluster.PutAsync("example.com/things/prod/shop", Manifest.Of("shop"));
        await _cluster.PutAsync("deployments/prod/web", Manifest.Of("web", "shop"));
        await _cluster.PutAsync("replicasets/prod/web-1", Manifest.Of("web-1", "web"));
        await _cluster.PutAsync("pods/prod/web-1-a", Manifest.Of("pod", "web-1"));
        await _cluster.PutAsync("configmaps/prod/of-pod", Manifest.Of("of-pod", "pod"));
        await _cluster.PutAsync("persistentvolumeclaims/prod/data", Manifest.Of("data"));
        await _cluster.PutAsync("jobs/prod/running", Manifest.Of("running"));
        await _cluster.PutAsync("services/specs/prod/web", Manifest.Service("service", port: 30009));
        await _cluster.PutAsync("events/prod/e", Manifest.Of("event"));
        var revision = (await _cluster.Member.PutAsync($"{Prefix}secrets/prod/key", "k8s:enc:aescbc:v1:a:x")).Header.Revision;
        var before = await _cluster.ListAsync();
        await _cluster.DeleteNamespaceAsync();
        await _cluster.PutAsync("namespaces/prod-eu", Manifest.Of("eu"));
        await _cluster.Member.V3.Keys.CompactAsync(
            new() { Revision = await _cluster.PutAsync("configmaps/prod-eu/prod", Manifest.Of("neighbour")) });
        var deleted = await _cluster.ListAsync();

        var planned = await _cluster.UndoAsync(exitCode: 0, "--dry-run");
        Assert.Equal(deleted, await _cluster.ListAsync());
        Assert.Contains($"(revision {revision},", planned, StringComparison.Ordinal);
        Assert.Contains("jobs\n  + running: it had not finished, and will run again\n", planned, StringComparison.Ordinal);
        Assert.Contains("makes them anew: events (1), pods (1).", planned, StringComparison.Ordinal);
        Assert.EndsWith(
            "not the contents of volumes.\n9 objects put back.\n", await _cluster.UndoAsync(exitCode: 0), StringComparison.Ordinal);

        var after = await _cluster.ListAsync();
        Assert.Equal(["configmaps/prod/of-pod", "events/prod/e", "pods/prod/web-1-a"], before.Keys.Except(after.Keys));
        Assert.Equal(["ranges/servicenodeports"], deleted.Keys.Where(key => !deleted[key].Equals(after[key])));
        Assert.All(after.Keys.Except(deleted.Keys), key => Assert.Equal(before[key].Value, after[key].Value));
        Assert.Equal(513, (int)new RangeAllocation(new(default, after["ranges/servicenodeports"])).Bits);
        Assert.Equal(CreatedAt("namespaces/prod"), CreatedAt("serviceaccounts/prod/default"));
        Assert.Equal(CreatedAt("example.com/things/prod/shop"), CreatedAt("replicasets/prod/web-1"));
        Assert.True(CreatedAt("persistentvolumeclaims/prod/data") < CreatedAt("deployments/prod/web"));
        Assert.Equal(after.Keys.Max(CreatedAt), CreatedAt("secrets/prod/key"));
        var first = await _cluster.Member.V3.Keys.RangeAsync(
            new RangeRequest { Key = after["replicasets/prod/web-1"].Key, Revision = CreatedAt("replicasets/prod/web-1") });
        Assert.Empty(new StoredObject(default, first.Kvs[0]).Owners);

        // As after an interruption, and an update by a controller.
        await _cluster.Member.DeleteAsync($"{Prefix}secrets/prod/key");
        await _cluster.PutAsync("replicasets/prod/web-1", Manifest.Of("web-1", status: new((1, "replicas", 2))));
        Assert.EndsWith(
            "\n1 object put back.\n", await _cluster.UndoAsync(exitCode: 0, "--revision", $"{revision}"), StringComparison.Ordinal);
        var finished = new StoredObject(default, (await _cluster.ListAsync())["replicasets/prod/web-1"]);
        Assert.Equal(("web", 2), (Assert.Single(finished.Owners).Uid, finished.Status?["replicas"]?.Number));

        long CreatedAt(string key) => after[key].CreateRevision;
    }

    [Fact]
    public async Task What_cannot_come_back_is_named_and_comes_back_once_the_advice_is_followed()
    {
        await _cluster.StartAsync(SourceKind.Backup);
        await _cluster.DefineAsync("things", "v1");
        await _cluster.PutAsync("example.com/things/prod/a", Manifest.Of("a"));
        await _cluster.PutAsync("example.com/olds/prod/b", Manifest.Of("b"));
        await _cluster.PutAsync("secrets/prod/of-a", Manifest.Of("of-a", "a"));
        await _cluster.PutAsync("clusterroles/role", Manifest.Of("role"));
        await _cluster.PutAsync("secrets/prod/of-role", Manifest.Of("of-role", "role"));
        await _cluster.PutAsync("configmaps/prod/again", Manifest.Of("old"));
        await _cluster.PutAsync("services/specs/prod/web", Manifest.Service("service", port: 30009));
        await _cluster.PutAsync("persistentvolumeclaims/prod/lost", Manifest.Of("lost", spec: new((3, "volumeName", "gone"))));
        await _cluster.PutAsync("persistentvolumeclaims/prod/a-db-0", Manifest.Of("taken", spec: new((3, "volumeName", "disk"))));
        await _cluster.PutAsync("statefulsets/prod/db", Manifest.Of("db"));
        var port = (1, "ports[]", new Manifest((3, "port", 80)));
        var balanced = new Manifest((1, "loadBalancer", new Manifest((1, "ingress[]", new Manifest((1, "ip", "192.0.2.7"))))));
        await _cluster.PutAsync(
            "services/specs/prod/lb", Manifest.Of("lb", spec: new(port, (8, "loadBalancerIP", "192.0.2.7")), status: balanced));
        await _cluster.DeleteNamespaceAsync();
        await _cluster.Member.DeleteAsync($"{Prefix}{TestRegistry.Definitions}/things.example.com");
        await _cluster.Member.DeleteAsync($"{Prefix}clusterroles/role");
        await _cluster.DefineAsync("olds", "v2");
        await _cluster.PutAsync("namespaces/prod", Manifest.Of("second"));
        var again = await _cluster.PutAsync("configmaps/prod/again", Manifest.Of("new"));
        await _cluster.PutAsync("services/specs/test/other", Manifest.Service("other", port: 30009));
        await _cluster.PutAsync("services/specs/test/lb", Manifest.Of("next", spec: new(port), status: balanced));
        var holder = new Manifest((2, "namespace", "test"), (3, "name", "data"), (4, "uid", "x"));
        await _cluster.PutAsync("persistentvolumes/disk", Manifest.Of("disk", spec: new((4, "claimRef", holder))));

        var report = await _cluster.UndoAsync(exitCode: 4);

        Assert.All(
            [
                "= again: it exists again", "! a: its resource definition things.example.com is missing", "no longer has the version v1",
                "! of-a: its owner Thing a is missing", "! of-role: its owner", "! web: service test/other now has its node port 30009",
                "+ lost: its volume gone was deleted", "! a-db-0: its volume disk is now claimed by test/data", "\n1 object put back",
                "! db: it would start on an empty volume", "! lb: service test/lb now has its external IP", "was recreated",
            ],
            line => Assert.Contains(line, report, StringComparison.Ordinal));
        await _cluster.DefineAsync("things", "v1");
        await _cluster.DefineAsync("olds", "v1");
        await _cluster.PutAsync("clusterroles/role", Manifest.Of("role"));
        Assert.Contains("\n8 objects put back", await _cluster.UndoAsync(exitCode: 0, "--allow-conflicts"), StringComparison.Ordinal);
        Assert.Null(new StoredObject(default, (await _cluster.ListAsync())["services/specs/prod/lb"]).Status);
        Assert.Equal(again, (await _cluster.ListAsync())["configmaps/prod/again"].ModRevision);
    }

    [Fact]
    public async Task An_existing_namespace_needs_a_point_in_time_and_a_terminating_one_is_refused()
    {
        await _cluster.StartAsync(SourceKind.Backup);
        var revision = $"{await _cluster.PutAsync("configmaps/prod/a", Manifest.Of("a"))}";
        await _cluster.Member.DeleteAsync($"{Prefix}configmaps/prod/a");
        await _cluster.PutAsync("configmaps/prod/later", Manifest.Of("later"));
        Assert.Contains("with --at or --revision", await _cluster.UndoAsync(exitCode: 1), StringComparison.Ordinal);
        await _cluster.UndoAsync(exitCode: 0, "--revision", revision);
        Assert.Equal(["configmaps/prod/a", "configmaps/prod/later", "namespaces/prod"], (await _cluster.ListAsync()).Keys);

        await _cluster.Member.DeleteAsync($"{Prefix}configmaps/prod/a");
        using var output = new InterruptedWriter(
            () => _cluster.PutAsync("namespaces/prod", Manifest.Of("prod", isTerminating: true)).Wait());
        using var console = new Terminal(Stream.Null, output, output);
        string[] undo =
            ["--endpoints", _cluster.Member.Url, .. Netcdctl.TimeoutFlags, "undo", Prefix, "--namespace", "prod", .. _cluster.Backup];
        Assert.Equal(4, await Program.RunAsync("netcdctl", [.. undo, "--revision", revision], console, new Dictionary<string, string>()));
        Assert.Contains("is terminating", await _cluster.UndoAsync(exitCode: 4), StringComparison.Ordinal);
        Assert.DoesNotContain("configmaps/prod/a", (await _cluster.ListAsync()).Keys);
        await _cluster.DeleteNamespaceAsync();
        await _cluster.UndoAsync(exitCode: 0);
        Assert.Equal(["configmaps/prod/later", "namespaces/prod"], (await _cluster.ListAsync()).Keys);
    }
}
