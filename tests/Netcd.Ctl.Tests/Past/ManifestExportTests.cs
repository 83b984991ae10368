using System.Text.RegularExpressions;
using Netcd.Ctl.Tests.Differential;
using Netcd.Ctl.Tests.Undo.Kubernetes;

namespace Netcd.Ctl.Tests.Past;

/// <summary>What <c>export --manifests</c> writes. The Kubernetes scenario <c>controllers</c> applies it.</summary>
[Trait("Tier", "Integration")]
public sealed class ManifestExportTests : IAsyncLifetime
{
    private const string Owned = "'metadata':{'ownerReferences':[{'kind':'Db','name':'orders','uid':'orders','controller':true}]}";
    private const string Complete = "'status':{'conditions':[{'type':'Complete','status':'True'}]}";

    private readonly TestRegistry _cluster = new();

    public async ValueTask InitializeAsync()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await _cluster.PutJsonAsync("namespaces/prod", "v1 Namespace");
    }

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_volume_is_retained_and_waits_for_its_new_claim()
    {
        await PutBoundClaimAsync();

        var result = await ExportAsync("/registry/");

        Assert.Equal("prod disk data", NamesIn(result));
        Assert.Contains(
            "  claimRef:\n    name: data\n    namespace: prod\n  persistentVolumeReclaimPolicy: Retain\n", result.Output,
            StringComparison.Ordinal);
        Assert.Contains("volumeName: disk", result.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("kubernetes.io/", result.Output, StringComparison.Ordinal);
        Assert.Matches("with the policy Retain.*: disk\\.\n.*Released", result.Errors);
    }

    [Fact]
    public async Task A_claim_without_its_volume_is_unbound_and_the_output_names_the_key_of_the_volume()
    {
        await PutBoundClaimAsync();
        await _cluster.PutJsonAsync("persistentvolumeclaims/prod/shared", "v1 PersistentVolumeClaim", "'spec':{'volumeName':'nfs'}");

        var result = await ExportProdAsync();
        var advised = Regex.Match(result.Errors, @"data in prod, so a new claim gets an empty volume\. For the old data, export (\S+)");

        Assert.DoesNotMatch("kubernetes.io/|disk", result.Output);
        Assert.Contains("volumeName: nfs", result.Output, StringComparison.Ordinal);
        Assert.Contains("shared in prod, so a new claim waits for it", result.Errors, StringComparison.Ordinal);
        Assert.Equal("disk", NamesIn(await ExportAsync(advised.Groups[1].Value)));
    }

    [Fact]
    public async Task What_has_finished_stays_out_unless_it_is_named()
    {
        await _cluster.PutJsonAsync("jobs/prod/migrate", "batch/v1 Job", Complete);
        await _cluster.PutJsonAsync("pods/prod/once", "v1 Pod", "'status':{'phase':'Succeeded'}");
        Assert.Equal("", NamesIn(await ExportAsync("/registry/jobs/"))); // A prefix with one object does not name it.
        await _cluster.PutJsonAsync("jobs/prod/waiting", "batch/v1 Job");

        var all = await ExportProdAsync();

        Assert.Equal("prod waiting", NamesIn(all));
        Assert.Contains("they have finished, and would run again: jobs (1), pods (1).", all.Errors, StringComparison.Ordinal);
        Assert.All(
            [await ExportProdAsync("--only", "job/migrate"), await ExportAsync("/registry/jobs/prod/migrate")],
            static named => Assert.Equal(
                ("migrate", "Warning: jobs/migrate in prod has finished, and will run again.\n"), (NamesIn(named), named.Errors)));
    }

    [Fact]
    public async Task An_operator_gets_its_definition_its_secret_and_its_claim_before_its_object()
    {
        const string Definition = "apiextensions.k8s.io/v1 CustomResourceDefinition";
        await _cluster.PutJsonAsync($"{TestRegistry.Definitions}/dbs.example.com", Definition, Owned);
        await _cluster.PutJsonAsync($"{TestRegistry.Definitions}/others.example.com", Definition);
        await _cluster.PutJsonAsync("example.com/dbs/prod/orders", "example.com/v1 Db");
        await _cluster.PutJsonAsync("secrets/prod/login", "v1 Secret", Owned);
        await _cluster.PutJsonAsync("persistentvolumeclaims/prod/data", "v1 PersistentVolumeClaim", Owned);
        await _cluster.PutJsonAsync("statefulsets/prod/db", "apps/v1 StatefulSet", Owned);

        var result = await ExportProdAsync();

        Assert.Equal("dbs.example.com prod data login orders", NamesIn(result));
        Assert.Contains("# End of the definitions\n---\napiVersion: v1\nkind: Namespace\n", result.Output, StringComparison.Ordinal);
        Assert.Matches("\n  sed .* apply .*\n  sed .* wait .*\n  kubectl apply --filename FILE\n$", result.Errors);
        Assert.Equal("dbs.example.com orders", NamesIn(await ExportAsync("/registry/example.com/")));
        Assert.Equal("dbs.example.com others.example.com prod data login orders", NamesIn(await ExportAsync("/registry/")));
    }

    [Fact]
    public async Task Objects_come_in_an_order_and_a_form_that_a_new_cluster_accepts()
    {
        const string Managed = "'metadata':{'managedFields':[{'fieldsV1':{'f:spec':{'f:FIELD':{}}}}]}";
        await _cluster.PutJsonAsync(
            "secrets/prod/token", "v1 Secret",
            "'type':'kubernetes.io/service-account-token','data':{'token':'b2xk'},"
                + "'metadata':{'annotations':{'kubernetes.io/service-account.uid':'old'}}");
        await _cluster.PutJsonAsync("serviceaccounts/prod/ci", "v1 ServiceAccount");
        await _cluster.PutJsonAsync("pods/prod/debugged", "v1 Pod", $"{Managed},'spec':{{'nodeName':'old','ephemeralContainers':[]}}");
        await _cluster.PutJsonAsync(
            "pods/prod/pinned", "v1 Pod", $"{Managed.Replace("FIELD", "nodeName", StringComparison.Ordinal)},'spec':{{'nodeName':'a'}}");
        await _cluster.PutJsonAsync("limitranges/prod/small", "v1 LimitRange");
        await _cluster.PutJsonAsync("priorityclasses/high", "scheduling.k8s.io/v1 PriorityClass");
        await _cluster.PutJsonAsync("mutatingwebhookconfigurations/hook", "admissionregistration.k8s.io/v1 MutatingWebhookConfiguration");
        await _cluster.PutJsonAsync("ipaddresses/192.0.2.1", "networking.k8s.io/v1 IPAddress");
        await _cluster.PutJsonAsync("services/specs/default/kubernetes", "v1 Service");

        var result = await ExportAsync("/registry/");

        Assert.Equal("prod high ci token debugged pinned small hook", NamesIn(result));
        Assert.DoesNotMatch("old|b2xk|ephemeralContainers", result.Output);
        Assert.Contains("nodeName: a\n", result.Output, StringComparison.Ordinal);
        Assert.Contains("secrets/token in prod is written without its token", result.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("kubectl apply", result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(200_000, false)]
    [InlineData(270_000, true)]
    public async Task A_large_object_is_applied_on_the_server(int bytes, bool isLarge)
    {
        await _cluster.PutJsonAsync("configmaps/prod/large", "v1 ConfigMap", $"'data':{{'a':'{new string('x', bytes)}'}}");

        Assert.Equal(isLarge, (await ExportProdAsync()).Errors.Contains("\n  kubectl apply --server-side", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_empty_field_that_old_releases_stored_in_all_metadata_is_no_loss()
    {
        await _cluster.PutAsync("configmaps/prod/old", new((1, "", new Manifest((1, "", "old"), (3, "", "prod"), (15, "", "")))));

        var result = await ExportProdAsync();

        Assert.Equal("prod old", NamesIn(result));
        Assert.DoesNotContain("field", result.Output, StringComparison.Ordinal);
    }

    private static string NamesIn(CtlResult result) =>
        string.Join(' ', Regex.Matches(result.Output, "(?m)^  name: (.*)").Select(static name => name.Groups[1].Value));

    private async Task PutBoundClaimAsync()
    {
        await _cluster.PutJsonAsync(
            "persistentvolumeclaims/prod/data", "v1 PersistentVolumeClaim",
            "'spec':{'volumeName':'disk'},'metadata':{'annotations':{'pv.kubernetes.io/bound-by-controller':'yes',"
                + "'pv.kubernetes.io/bind-completed':'yes','volume.kubernetes.io/selected-node':'a'}}");
        await _cluster.PutJsonAsync(
            "persistentvolumes/disk", "v1 PersistentVolume",
            "'metadata':{'annotations':{'pv.kubernetes.io/bound-by-controller':'yes'}},'spec':{'persistentVolumeReclaimPolicy':'Delete',"
                + "'claimRef':{'namespace':'prod','name':'data','uid':'data','resourceVersion':'7'}}");
    }

    private Task<CtlResult> ExportProdAsync(params string[] flags) => ExportAsync(["/registry/", "--namespace", "prod", .. flags]);

    private async Task<CtlResult> ExportAsync(params string[] arguments)
    {
        var result = await _cluster.Member.RunAsync(["export", .. arguments, "--manifests"]);
        Assert.True(result.ExitCode == 0, result.ToString());
        return result;
    }
}
