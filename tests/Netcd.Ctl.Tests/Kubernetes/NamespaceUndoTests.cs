using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tests.Archive;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Kubernetes.Objects;
using Netcd.TestKit.Processes;

using TestMember = Netcd.Ctl.Tests.BothApisFixture.TestMember;

namespace Netcd.Ctl.Tests.Kubernetes;

/// <summary>Tests <c>undo --namespace</c> on a real member. <c>eng/kubernetes.sh</c> runs it under real controllers.</summary>
[Trait("Tier", "Integration")]
public sealed class NamespaceUndoTests : IDisposable
{
    private const string Prefix = "/registry/";
    private const string Definitions = "apiextensions.k8s.io/customresourcedefinitions";

    private readonly TemporaryDirectory _directory = new();
    private TestMember _member = null!;
    private bool _isJson;

    private string[] Backup => ["--backup-url", _directory.Child("backup")];

    public void Dispose()
    {
        _member?.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_deleted_namespace_comes_back_in_an_order_that_no_controller_acts_on(bool isJson)
    {
        _isJson = isJson;
        await StartAsync("--max-txn-ops", "6");
        await DefineAsync("things", "v1");
        await PutAsync("ranges/servicenodeports", new((2, "range", "30000-32767"), (3, "data", new byte[] { 1 })));
        await PutAsync("serviceaccounts/prod/default", Manifest.Of("account"));
        await PutAsync("example.com/things/prod/shop", Manifest.Of("shop"));
        await PutAsync("deployments/prod/web", Manifest.Of("web", "shop"));
        await PutAsync("replicasets/prod/web-1", Manifest.Of("web-1", "web"));
        await PutAsync("pods/prod/web-1-a", Manifest.Of("pod", "web-1"));
        await PutAsync("configmaps/prod/of-pod", Manifest.Of("of-pod", "pod"));
        await PutAsync("persistentvolumeclaims/prod/data", Manifest.Of("data"));
        await PutAsync("jobs/prod/running", Manifest.Of("running"));
        await PutAsync("services/specs/prod/web", ServiceOf("service", port: 30009));
        await PutAsync("events/prod/e", Manifest.Of("event"));
        var revision = (await _member.PutAsync($"{Prefix}secrets/prod/key", "k8s:enc:aescbc:v1:a:x")).Header.Revision;
        var before = await ListAsync();
        await DeleteNamespaceAsync();
        await PutAsync("namespaces/prod-eu", Manifest.Of("eu"));
        await _member.V3.Keys.CompactAsync(new() { Revision = await PutAsync("configmaps/prod-eu/prod", Manifest.Of("neighbour")) });
        var deleted = await ListAsync();

        var planned = await UndoAsync(exitCode: 0, "--dry-run");
        Assert.Equal(deleted, await ListAsync());
        Assert.Contains($"(revision {revision},", planned, StringComparison.Ordinal);
        Assert.Contains("jobs\n  + running: it had not finished, and will run again\n", planned, StringComparison.Ordinal);
        Assert.Contains("makes them anew: events (1), pods (1).", planned, StringComparison.Ordinal);
        Assert.EndsWith("not the contents of volumes.\n9 objects put back.\n", await UndoAsync(exitCode: 0), StringComparison.Ordinal);

        var after = await ListAsync();
        Assert.Equal(["configmaps/prod/of-pod", "events/prod/e", "pods/prod/web-1-a"], before.Keys.Except(after.Keys));
        Assert.Equal(["ranges/servicenodeports"], deleted.Keys.Where(key => !deleted[key].Equals(after[key])));
        Assert.All(after.Keys.Except(deleted.Keys), key => Assert.Equal(before[key].Value, after[key].Value));
        Assert.Equal(513, (int)new RangeAllocation(new(default, after["ranges/servicenodeports"])).Bits);
        Assert.Equal(CreatedAt("namespaces/prod"), CreatedAt("serviceaccounts/prod/default"));
        Assert.Equal(CreatedAt("example.com/things/prod/shop"), CreatedAt("replicasets/prod/web-1"));
        Assert.True(CreatedAt("persistentvolumeclaims/prod/data") < CreatedAt("deployments/prod/web"));
        Assert.Equal(after.Keys.Max(CreatedAt), CreatedAt("secrets/prod/key"));
        var first = await _member.V3.Keys.RangeAsync(
            new RangeRequest { Key = after["replicasets/prod/web-1"].Key, Revision = CreatedAt("replicasets/prod/web-1") });
        Assert.Empty(new StoredObject(default, first.Kvs[0]).Owners);

        // As after an interruption, and an update by a controller.
        await _member.DeleteAsync($"{Prefix}secrets/prod/key");
        await PutAsync("replicasets/prod/web-1", Manifest.Of("web-1", status: new((1, "replicas", 2))));
        Assert.EndsWith("\n1 object put back.\n", await UndoAsync(exitCode: 0), StringComparison.Ordinal);
        var finished = new StoredObject(default, (await ListAsync())["replicasets/prod/web-1"]);
        Assert.Equal(("web", 2), (Assert.Single(finished.Owners).Uid, finished.Status?[new(1, "replicas")]?.Number));

        long CreatedAt(string key) => after[key].CreateRevision;
    }

    [Fact]
    public async Task What_cannot_come_back_is_named_and_comes_back_once_the_advice_is_followed()
    {
        await StartAsync();
        await DefineAsync("things", "v1");
        await PutAsync("example.com/things/prod/a", Manifest.Of("a"));
        await PutAsync("example.com/olds/prod/b", Manifest.Of("b"));
        await PutAsync("secrets/prod/of-a", Manifest.Of("of-a", "a"));
        await PutAsync("clusterroles/role", Manifest.Of("role"));
        await PutAsync("secrets/prod/of-role", Manifest.Of("of-role", "role"));
        await PutAsync("configmaps/prod/again", Manifest.Of("old"));
        await PutAsync("services/specs/prod/web", ServiceOf("service", port: 30009));
        await PutAsync("persistentvolumeclaims/prod/lost", Manifest.Of("lost", spec: new((3, "volumeName", "gone"))));
        await PutAsync("persistentvolumeclaims/prod/a-db-0", Manifest.Of("taken", spec: new((3, "volumeName", "disk"))));
        await PutAsync("statefulsets/prod/db", Manifest.Of("db"));
        var port = (1, "ports[]", new Manifest((3, "port", 80)));
        var balanced = new Manifest((1, "loadBalancer", new Manifest((1, "ingress[]", new Manifest((1, "ip", "192.0.2.7"))))));
        await PutAsync("services/specs/prod/lb", Manifest.Of("lb", spec: new(port, (8, "loadBalancerIP", "192.0.2.7")), status: balanced));
        await DeleteNamespaceAsync();
        await _member.DeleteAsync($"{Prefix}{Definitions}/things.example.com");
        await _member.DeleteAsync($"{Prefix}clusterroles/role");
        await DefineAsync("olds", "v2");
        await PutAsync("namespaces/prod", Manifest.Of("second"));
        var again = await PutAsync("configmaps/prod/again", Manifest.Of("new"));
        await PutAsync("services/specs/test/other", ServiceOf("other", port: 30009));
        await PutAsync("services/specs/test/lb", Manifest.Of("next", spec: new(port), status: balanced));
        var holder = new Manifest((2, "namespace", "test"), (3, "name", "data"), (4, "uid", "x"));
        await PutAsync("persistentvolumes/disk", Manifest.Of("disk", spec: new((4, "claimRef", holder))));

        var report = await UndoAsync(exitCode: 4);

        Assert.All(
            [
                "= again: it exists again", "! a: its resource definition things.example.com is missing", "no longer has the version v1",
                "! of-a: its owner Thing a is missing", "! of-role: its owner", "! web: service test/other now has its node port 30009",
                "+ lost: its volume gone was deleted", "! a-db-0: its volume disk is now claimed by test/data", "\n1 object put back",
                "! db: it would start on an empty volume", "! lb: service test/lb now has its external IP", "was created anew",
            ],
            line => Assert.Contains(line, report, StringComparison.Ordinal));
        await DefineAsync("things", "v1");
        await DefineAsync("olds", "v1");
        await PutAsync("clusterroles/role", Manifest.Of("role"));
        Assert.Contains("\n8 objects put back", await UndoAsync(exitCode: 0, "--allow-conflicts"), StringComparison.Ordinal);
        Assert.Null(new StoredObject(default, (await ListAsync())["services/specs/prod/lb"]).Status);
        Assert.Equal(again, (await ListAsync())["configmaps/prod/again"].ModRevision);
    }

    [Fact]
    public async Task An_existing_namespace_needs_a_point_in_time_and_a_terminating_one_is_refused()
    {
        await StartAsync();
        var revision = $"{await PutAsync("configmaps/prod/a", Manifest.Of("a"))}";
        await _member.DeleteAsync($"{Prefix}configmaps/prod/a");
        await PutAsync("configmaps/prod/later", Manifest.Of("later"));
        Assert.Contains("with --at or --revision", await UndoAsync(exitCode: 1), StringComparison.Ordinal);
        await UndoAsync(exitCode: 0, "--revision", revision);
        Assert.Equal(["configmaps/prod/a", "configmaps/prod/later", "namespaces/prod"], (await ListAsync()).Keys);

        await _member.DeleteAsync($"{Prefix}configmaps/prod/a");
        using var output = new InterruptedWriter(() => PutAsync("namespaces/prod", Manifest.Of("prod", isTerminating: true)).Wait());
        using var console = new Terminal(Stream.Null, output, output);
        string[] undo = ["--endpoints", _member.Url, .. Netcdctl.TimeoutFlags, "undo", Prefix, "--namespace", "prod", .. Backup];
        Assert.Equal(4, await Program.RunAsync("netcdctl", [.. undo, "--revision", revision], console, new Dictionary<string, string>()));
        Assert.Contains("is terminating", await UndoAsync(exitCode: 4), StringComparison.Ordinal);
        Assert.DoesNotContain("configmaps/prod/a", (await ListAsync()).Keys);
        await DeleteNamespaceAsync();
        await UndoAsync(exitCode: 0);
        Assert.Equal(["configmaps/prod/later", "namespaces/prod"], (await ListAsync()).Keys);
    }

    private static Manifest ServiceOf(string uid, int port) =>
        Manifest.Of(uid, spec: new((1, "ports[]", new Manifest((5, "nodePort", port)))));

    private async Task StartAsync(params string[] flags)
    {
        _member = await TestMember.StartNetcdAsync(_directory.Child("data"), [.. Backup, .. flags]);
        await WaitForBackupAsync();
        await PutAsync("namespaces/prod", Manifest.Of("prod"));
    }

    private async Task<long> PutAsync(string key, Manifest value) => (await _member.V3.Keys.PutAsync(new PutRequest
    {
        Key = ByteString.CopyFromUtf8(Prefix + key),
        Value = ByteString.CopyFrom(value.Encode(_isJson || key.Contains('.', StringComparison.Ordinal))),
    })).Header.Revision;

    private Task<long> DefineAsync(string plural, string version) => PutAsync(
        $"{Definitions}/{plural}.example.com", Manifest.Of(plural, spec: new((7, "versions[]", new Manifest((1, "name", version))))));

    private async Task<Dictionary<string, KeyValue>> ListAsync() =>
        (await _member.RangeAsync(Prefix)).ToDictionary(static pair => pair.Key.ToStringUtf8()[Prefix.Length..]);

    private async Task DeleteNamespaceAsync()
    {
        await PutAsync("namespaces/prod", Manifest.Of("prod", isTerminating: true));
        var keys = (await ListAsync()).Keys.Where(static key => key.Contains("/prod/", StringComparison.Ordinal));
        await Task.WhenAll(keys.Select(key => _member.DeleteAsync(Prefix + key)));
        await _member.DeleteAsync($"{Prefix}namespaces/prod");
    }

    private async Task<string> UndoAsync(int exitCode, params string[] flags)
    {
        await WaitForBackupAsync();
        var result = await _member.RunAsync(["undo", "/registry", "--namespace", "prod", .. Backup, .. flags]);
        Assert.True(result.ExitCode == exitCode, result.ToString());
        return result.Errors + result.Output;
    }

    private async Task WaitForBackupAsync()
    {
        var wanted = $"(revision {(await _member.V3.Keys.RangeAsync(new RangeRequest { Key = ByteString.CopyFrom(1) })).Header.Revision},";
        var listed = "";
        await Poll.UntilAsync(
            $"the backup has {wanted}",
            async () => (listed = (await _member.RunAsync(["archive", "list", .. Backup])).Output)
                .Contains(wanted, StringComparison.Ordinal) ? listed : null,
            () => listed);
    }
}
