using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tests.Undo.Kubernetes;

/// <summary>The undo of an object that still exists is an update, as the API server would store it.</summary>
[Trait("Tier", "Integration")]
public sealed class LiveObjectTests : IAsyncLifetime
{
    private const string Web = "deployments/prod/web";

    private readonly TestRegistry _cluster = new();

    public async ValueTask InitializeAsync()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await _cluster.PutAsync("namespaces/kube-system", Manifest.Of("system"));
    }

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(false, $"/registry/{Web}", "--exact")]
    [InlineData(true, $"/registry/{Web}", "--exact")]
    [InlineData(false, "/registry/deployments/prod/", "--yes")]
    [InlineData(true, "/", "--yes")]
    public async Task The_status_stays_the_generation_rises_and_a_second_undo_changes_nothing(bool isJson, string key, string flag)
    {
        _cluster.IsJson = isJson;
        var revision = await _cluster.PutAsync(Web, Deployment(generation: 1, replicas: 3));
        await _cluster.PutAsync(Web, Deployment(generation: 2, replicas: 5));
        string[] undo = ["undo", key, flag, "--revision", $"{revision}"];

        await _cluster.RunAsync(exitCode: 0, undo);

        var web = await ReadAsync(Web);
        Assert.Equal((3, 3, 2), (web.Spec?["replicas"]?.Number, GenerationOf(web), web.Status?["observedGeneration"]?.Number));
        Assert.Contains("\n0 keys put back", await _cluster.RunAsync(exitCode: 0, undo), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_label_does_not_raise_the_generation_and_a_status_alone_is_not_undone()
    {
        const string Key = "example.com/dbs/prod/orders";
        var labelled = await PutAsync("'metadata':{'generation':4,'labels':{'a':'b'}},'status':{'ready':1}");
        var plain = await PutAsync("'metadata':{'generation':4},'status':{'ready':2}");
        await PutAsync("'metadata':{'generation':4},'status':{'ready':3}");

        Assert.Matches("differs only in what undo keeps(?s:.*)0 keys put back", await UndoAsync(exitCode: 0, Key, plain));
        await UndoAsync(exitCode: 0, Key, labelled);

        var db = await ReadAsync(Key);
        Assert.Equal(("b", 4, 3), (db.Root["metadata"]?["labels"]?["a"]?.Text, GenerationOf(db), db.Status?["ready"]?.Number));

        Task<long> PutAsync(string fields) => _cluster.PutJsonAsync(Key, "example.com/v1 Db", fields);
    }

    [Theory]
    [InlineData("pods/prod/a", "v1 Pod", "nodeName")]
    [InlineData("persistentvolumeclaims/prod/a", "v1 PersistentVolumeClaim", "volumeName")]
    public async Task A_pod_keeps_its_node_and_a_claim_its_volume(string key, string type, string field)
    {
        var revision = await _cluster.PutJsonAsync(key, type, "'metadata':{'labels':{'a':'b'}},'spec':{}");
        await _cluster.PutJsonAsync(key, type, $"'spec':{{'{field}':'bound'}}");

        Assert.Contains("1 key put back", await UndoAsync(exitCode: 0, key, revision), StringComparison.Ordinal);
        Assert.Equal("bound", (await ReadAsync(key)).Spec?[field]?.Text);
    }

    [Theory]
    [InlineData("namespaces/test", "v1 Namespace", "old")]
    [InlineData("jobs/prod/migrate", "batch/v1 Job", "live")]
    public async Task A_cancelled_deletion_gets_the_old_status_unless_that_would_run_a_job_again(string key, string type, string phase)
    {
        var revision = await _cluster.PutJsonAsync(key, type, "'metadata':{'generation':1},'status':{'phase':'old'}");
        await _cluster.PutJsonAsync(key, type, "'metadata':{'generation':2,'deletionTimestamp':'now'},'status':{'phase':'live'}");

        await UndoAsync(exitCode: 0, key, revision);

        var undone = await ReadAsync(key);
        Assert.Equal((false, 3, phase), (undone.IsTerminating, GenerationOf(undone), undone.Status?["phase"]?.Text));
    }

    [Theory]
    [InlineData("secrets", false)]
    [InlineData("configmaps", false)]
    [InlineData("networkpolicies", false)]
    [InlineData("example.com/plains", false)]
    [InlineData("cronjobs", true)]
    [InlineData("ingress", true)]
    [InlineData("example.com/dbs", true)]
    [InlineData("example.com/unknowns", true)]
    public async Task An_encrypted_object_is_refused_if_its_kind_has_a_status(string resource, bool hasStatus)
    {
        const string Definition = "apiextensions.k8s.io/v1beta1 CustomResourceDefinition";
        await _cluster.PutJsonAsync($"{TestRegistry.Definitions}/dbs.example.com", Definition, "'spec':{'subresources':{'status':{}}}");
        await _cluster.PutJsonAsync($"{TestRegistry.Definitions}/plains.example.com", Definition, "'spec':{'versions':[{'name':'v1'}]}");
        var key = $"{resource}/prod/a";
        var revision = await _cluster.PutBytesAsync(key, "k8s:enc:aesgcm:v1:k:old"u8.ToArray());
        await _cluster.PutBytesAsync(key, "k8s:enc:aesgcm:v1:k:new"u8.ToArray());

        var exact = await UndoAsync(hasStatus ? 4 : 0, key, revision);
        await _cluster.RunAsync(hasStatus ? 4 : 0, "undo", "/registry/", "--yes", "--revision", $"{revision}");

        Assert.Equal(hasStatus, exact.Contains("is encrypted at rest, so undo cannot keep its live status", StringComparison.Ordinal));
        Assert.EndsWith(hasStatus ? "new" : "old", (await ReadAsync(key)).Pair.Value.ToStringUtf8(), StringComparison.Ordinal);
        await UndoAsync(exitCode: 0, key, revision, "--allow-conflicts");
        Assert.EndsWith("old", (await ReadAsync(key)).Pair.Value.ToStringUtf8(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_status_of_another_encoding_is_not_dropped()
    {
        var revision = await _cluster.PutAsync(Web, Deployment(generation: 1, replicas: 3));
        _cluster.IsJson = true;
        await _cluster.PutAsync(Web, Deployment(generation: 2, replicas: 5));

        Assert.Contains("another version or encoding", await UndoAsync(exitCode: 4, Web, revision), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_volume_gets_the_policy_Delete_back_only_after_its_claim()
    {
        const string Claim = "persistentvolumeclaims/prod/data";
        await _cluster.PutAsync(Claim, Manifest.Claim("data", "disk"));
        var revision = await _cluster.PutAsync("persistentvolumes/disk", Manifest.Volume("Delete", "data", "data"));
        await _cluster.PutAsync("persistentvolumes/disk", Manifest.Volume("Retain", "data", "data"));
        await _cluster.DeleteAsync(Claim);

        Assert.Contains(
            "would delete the data", await UndoAsync(exitCode: 4, "persistentvolumes/disk", revision), StringComparison.Ordinal);
        await UndoAsync(exitCode: 0, Claim, revision);
        Assert.Contains("1 key put back", await UndoAsync(exitCode: 0, "persistentvolumes/disk", revision), StringComparison.Ordinal);
    }

    private static Manifest Deployment(int generation, int replicas) => new(
        (1, "metadata", new Manifest((5, "uid", "web"), (7, "generation", generation))),
        (2, "spec", new Manifest((1, "replicas", replicas))),
        (3, "status", new Manifest((1, "observedGeneration", generation))));

    private static long? GenerationOf(StoredObject one) => one.Root["metadata"]?["generation"]?.Number;

    private async Task<StoredObject> ReadAsync(string key) => new(default, (await _cluster.ListAsync())[key]);

    private Task<string> UndoAsync(int exitCode, string key, long revision, params string[] flags) =>
        _cluster.RunAsync(exitCode, ["undo", TestRegistry.Prefix + key, "--exact", "--revision", $"{revision}", .. flags]);
}
