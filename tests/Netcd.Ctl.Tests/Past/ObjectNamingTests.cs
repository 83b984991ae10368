using Netcd.Ctl.Tests.Differential;
using Netcd.Ctl.Tests.Undo.Kubernetes;

namespace Netcd.Ctl.Tests.Past;

/// <summary>The commands without a prefix, on a backup that a variable names.</summary>
[Trait("Tier", "Integration")]
public sealed class ObjectNamingTests(ObjectNamingTests.Rollout past) : IClassFixture<ObjectNamingTests.Rollout>
{
    [Theory]
    [InlineData("--namespace prod", "configmaps/settings in prod, deployments/web in prod")]
    [InlineData("--namespace prod --only cm,deploy -l app=web", "deployments/web in prod")]
    [InlineData("--namespace prod --only rs", "replicasets/web-1 in prod")]
    [InlineData("--namespace prod --only Deployment.apps/idle", "deployments/idle in prod")]
    [InlineData("--only clusterrole/reader", "clusterroles/reader")]
    [InlineData("-A --only deploy/web", "deployments/web in prod, deployments/web in test")]
    [InlineData("-A -l app", "deployments/web in prod, deployments/web in test")]
    [InlineData("-A", "clusterroles/reader, configmaps/settings in prod, deployments/web in prod, deployments/web in test")]
    public async Task Each_command_takes_the_same_names_and_those_that_the_others_print(string flags, string expected)
    {
        var names = expected.Split(", ");
        string[] printed = [.. names.SelectMany(static name => new[] { "--only", name })];

        var diff = await SucceedAsync($"diff {flags} --revision {past.Before} --name-only");
        var changes = await SucceedAsync($"archive changes {flags}");
        var got = await RunAsync(["get", .. printed, "--revision", past.Before]);

        Assert.Equal(string.Concat(names.Select(static name => $"UPDATE {name}\n")), diff.Output);
        Assert.Equal(
            names.Select(name => flags.Contains("prod", StringComparison.Ordinal) ? name.Split(' ')[0] : name),
            changes.Output.Split('\n').Where(static line => line.Contains("UPDATE", StringComparison.Ordinal))
                .Select(static line => line.Split("  ")[2]["UPDATE ".Length..]).Order(StringComparer.Ordinal));
        Assert.Equal(names.Select(static name => $"# {name}"), got.Output.Split('\n').Where(static line => line.StartsWith('#')));
    }

    [Theory]
    [InlineData("archive changes --namespace prdo", "there is no namespace prdo")]
    [InlineData("archive changes --namespace prod --only deploy/wbe", "there is no deployments/wbe")]
    [InlineData("archive changes --namespace prod --only deplyo/web", "there is no deplyo/web")]
    [InlineData("archive changes /regstry/ --namespace prod", "there is no namespace prod")]
    [InlineData("archive changes deploy/web --namespace prod", "give --only deploy/web")]
    [InlineData("get secrets --namespace prod", "give --only secrets")]
    [InlineData("undo deploy/web --namespace prod", "give --only deploy/web")]
    public async Task A_mistyped_name_does_not_pass_for_an_object_without_a_change(string line, string problem)
    {
        var result = await RunAsync(line.Split(' '));

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains(problem, result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_undo_of_a_kind_says_why_it_reverts_nothing() => Assert.Contains(
        "To revert one, name it", (await SucceedAsync($"undo -A --only deploy --revision {past.Before} --dry-run")).Errors,
        StringComparison.Ordinal);

    [Fact]
    public async Task Routine_changes_are_counted_and_JSON_and_the_flag_have_all()
    {
        var diff = $"diff --namespace prod --revision {past.Before} --name-only";

        Assert.EndsWith(
            "Left out 3 changes: 1 of events and Leases, 1 of objects that a controller owns, 1 of only the status. To see all, add "
                + "--show-all.\n",
            (await SucceedAsync(diff)).Errors, StringComparison.Ordinal);
        Assert.Equal(5, (await SucceedAsync($"{diff} --show-all")).Output.Count('\n'));
        Assert.Equal(5, (await SucceedAsync($"{diff} -o json")).Output.Count('\n'));
        var onlyStatus = await RunAsync($"{diff} --only deploy -l !app --exit-code".Split(' '));
        Assert.Equal((5, ""), (onlyStatus.ExitCode, onlyStatus.Output));
        Assert.DoesNotContain("No difference", onlyStatus.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_names_its_manager_and_has_a_patch()
    {
        const string Web = "--namespace prod --only deploy/web";

        var patch = await SucceedAsync($"diff {Web} --revision {past.Before} --patch reverse");

        Assert.EndsWith(
            "UPDATE deployments/web  via argocd\n", (await SucceedAsync($"archive changes {Web}")).Output, StringComparison.Ordinal);
        Assert.Contains(
            ", now, via argocd\n", (await SucceedAsync($"diff {Web} --revision {past.Before}")).Output, StringComparison.Ordinal);
        Assert.Equal(
            """[{"op":"test","path":"/spec/replicas","value":2},{"op":"replace","path":"/spec/replicas","value":1}]""",
            patch.Output.Replace("\n", "", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_variable_serves_only_a_command_on_the_past_and_a_flag_wins()
    {
        string[] present = ["get /app/color --api 3", "get --namespace prod", "export /app --api 3", "export -A --only cm --manifests"];
        string[] ofFile = [$"diff /app/ --snapshot {past.Cluster.SnapshotFile}", $"get /app/color --snapshot {past.Cluster.SnapshotFile}"];
        foreach (var line in present.Concat(ofFile))
        {
            Assert.DoesNotContain("keys of history", (await SucceedAsync(line)).Errors, StringComparison.Ordinal);
        }

        Assert.Equal("/app/color\nblue\n", (await SucceedAsync($"get /app/color --revision {past.Before}")).Output);
        Assert.StartsWith("history ", (await SucceedAsync("archive list")).Output, StringComparison.Ordinal);
        await SucceedAsync($"restore --output-file {past.Cluster.SnapshotFile}.restored");
        Assert.Contains(
            "no backup at", (await RunAsync("archive", "list", "--backup-url", $"{past.Cluster.SnapshotFile}.none")).Errors,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("diff -A --only deplyo --revision 9", "\"deplyo\" is no known kind")]
    [InlineData("diff -A -l app=none --revision 9", "there is no object with such labels")]
    [InlineData("diff -A --namespace prod --revision 9", "give only one of")]
    [InlineData("diff -l app --revision 9", "--selector needs")]
    [InlineData("diff -A --only deploy --revision 9 --patch reverse", "exactly one")]
    [InlineData("diff --namespace prod --only deploy/web --revision 2 --patch reverse", "exists at only one point")]
    [InlineData("diff --namespace test --only secret/db --revision BEFORE --to-revision BEFORE --patch back", "reverse or forward")]
    [InlineData("export /none --api 3 --revision 9", "For v2 keys, add --api 2")]
    public async Task A_mistake_is_named(string line, string reason)
    {
        var result = await RunAsync(line.Replace("BEFORE", past.Before, StringComparison.Ordinal).Split(' '));

        Assert.True(result.ExitCode != 0 && result.Errors.Contains(reason, StringComparison.Ordinal), $"{result}");
    }

    [Fact]
    public async Task The_advice_for_the_second_point_in_time_names_its_flag()
    {
        var diff = $"diff /app/ --api 3 --revision {past.Before}";

        var refused = await Netcdctl.RunLaterAsync([.. diff.Split(' '), "--to-at", "1m", .. past.Cluster.Backup]);

        Assert.Contains("give --to-at ", refused.Errors, StringComparison.Ordinal);
        await SucceedAsync($"{diff} --to-at {refused.Errors.Split("give --to-at ")[1].Split(". ")[0]}");
    }

    [Theory, MemberData(nameof(PastCommandTests.Sources), MemberType = typeof(PastCommandTests))]
    public async Task The_prefix_is_found_and_several_need_a_choice(SourceKind source)
    {
        using var cluster = new TestRegistry();
        await cluster.StartAsync(source);
        await cluster.Member.PutAsync("/a.b/apiregistration.k8s.io/apiservices/v1.", "");
        await Task.WhenAll(
            Enumerable.Range(0, 40).Select(name => cluster.Member.PutAsync($"/a.b/{(name < 20 ? "jobs" : "pods")}/x/{name}", "")));
        await cluster.PutJsonAsync("/a.b/namespaces/kube-system", "v1 Namespace");
        await cluster.PutJsonAsync("/a.b/configmaps/prod/mine", "v1 ConfigMap");
        string[] changes = ["archive", "changes", "--namespace", "prod"];

        Assert.EndsWith("CREATE configmaps/mine\n", await cluster.RunAsync(exitCode: 0, changes), StringComparison.Ordinal);
        await cluster.PutJsonAsync("namespaces/kube-system", "v1 Namespace");
        Assert.Contains("as the argument: /a.b/ or /registry/.", await cluster.RunAsync(exitCode: 1, changes), StringComparison.Ordinal);
        Assert.EndsWith("CREATE configmaps/mine\n", await cluster.RunAsync(exitCode: 0, [.. changes, "/a.b/"]), StringComparison.Ordinal);
    }

    private Task<CtlResult> RunAsync(params string[] arguments) => Netcdctl.RunAsync(
        "netcdctl", ["--endpoints", past.Cluster.Member.Url, .. Netcdctl.TimeoutFlags, .. arguments], input: "",
        new Dictionary<string, string> { ["NETCDCTL_BACKUP_URL"] = past.Cluster.Backup[1] });

    private async Task<CtlResult> SucceedAsync(string line)
    {
        var result = await RunAsync(line.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Assert.True(result.ExitCode == 0, $"{line}: {result}");
        return result;
    }

    /// <summary>A member with a backup, in which people and controllers have each changed some objects once. Tests only read it.</summary>
    public sealed class Rollout : IAsyncLifetime
    {
        internal TestRegistry Cluster { get; } = new();

        public string Before { get; private set; } = "";

        public async ValueTask InitializeAsync()
        {
            await Cluster.StartAsync(SourceKind.Backup);
            await Cluster.PutJsonAsync("namespaces/kube-system", "v1 Namespace");
            Before = $"{await WriteAsync(version: 1, "helm", "blue")}";
            await WriteAsync(version: 2, "argocd", "red");
            await Cluster.SaveSnapshotAsync();
            await Cluster.RunAsync(exitCode: 0, "archive", "list");
        }

        public ValueTask DisposeAsync()
        {
            Cluster.Dispose();
            return ValueTask.CompletedTask;
        }

        private async Task<long> WriteAsync(int version, string manager, string color)
        {
            var spec = $"'spec':{{'replicas':{version}}}";
            var entry = $"{{'manager':'{manager}','time':'{DateTime.UtcNow:O}'}}";
            var web = $"'metadata':{{'labels':{{'app':'web'}},'managedFields':[{entry}]}},{spec}";
            await Cluster.PutJsonAsync("deployments/prod/web", "apps/v1 Deployment", web);
            await Cluster.PutJsonAsync("deployments/test/web", "apps/v1 Deployment", web);
            await Cluster.PutJsonAsync("deployments/prod/idle", "apps/v1 Deployment", $"'status':{{'replicas':{version}}}");
            await Cluster.PutJsonAsync(
                "replicasets/prod/web-1", "apps/v1 ReplicaSet", $"'metadata':{{'ownerReferences':[{{'controller':true}}]}},{spec}");
            await Cluster.PutJsonAsync("leases/prod/lock", "coordination.k8s.io/v1 Lease", spec);
            await Cluster.PutJsonAsync("configmaps/prod/settings", "v1 ConfigMap", $"'data':{{'color':'{color}'}}");
            await Cluster.PutJsonAsync("clusterroles/reader", "rbac.authorization.k8s.io/v1 ClusterRole", $"'rules':[{version}]");
            return (await Cluster.Member.PutAsync("/app/color", color)).Header.Revision;
        }
    }
}
