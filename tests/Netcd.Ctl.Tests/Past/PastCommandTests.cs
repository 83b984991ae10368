using System.Text.Json.Nodes;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tests.Differential;
using Netcd.Ctl.Tests.Undo.Kubernetes;

namespace Netcd.Ctl.Tests.Past;

/// <summary><c>get</c>, <c>export</c>, <c>diff</c> and the diffs of other commands, from each source of one member.</summary>
[Trait("Tier", "Integration")]
public sealed class PastCommandTests(PastCommandTests.Afternoon past) : IClassFixture<PastCommandTests.Afternoon>
{
    private const string Web = "/registry/deployments/prod/web";
    private const string ImageChange = "\n-      - image: web:1\n+      - image: web:2\n";
    private const string Widget = """{"apiVersion":"example.com/v1","kind":"Widget","metadata":{"name":"one","namespace":"z"}}""";

    private static readonly string[] Prod = ["/registry/", "--namespace", "prod"];

    public static TheoryData<SourceKind> Sources => [.. Enum.GetValues<SourceKind>()];

    [Theory, MemberData(nameof(Sources))]
    public async Task Get_shows_old_objects_and_sorts_as_the_member_did(SourceKind source)
    {
        var web = await ReadAsync(source, "get", Web, "--rev", past.Noon, "--decode");
        Assert.StartsWith("# deployments/web in prod\napiVersion: apps/v1\nkind: Deployment\n", web, StringComparison.Ordinal);
        Assert.Matches("(?s)^(?!.*managedFields).*resourceVersion: \"\\d+\".*image: web:1", web);
        Assert.Equal(web, await ReadAsync(source, ["get", .. Prod, "--only", "deploy/web", "--revision", past.Noon]));
        Assert.Matches(
            "^# configmaps/cut in prod is damaged: invalid protobuf: .*\n---\n# deployments/same in prod\n(?s:.*)\n"
                + "# secrets/sealed in prod is encrypted at rest with aesgcm:v1:k\n$",
            await ReadAsync(source, ["get", .. Prod]));

        string[] query = ["get", "/", "--prefix", "--rev", past.Noon, "--sort-by=modify", "--order=descend", "--limit=4", "-w", "json"];
        var (expected, read) = ((await past.Cluster.Member.RunAsync(query)).Output, await ReadAsync(source, [.. query, "--show-secrets"]));
        Assert.Equal(expected.Split("\"kvs\"")[1], read.Split("\"kvs\"")[1]);
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task Diff_compares_with_a_later_point_and_with_the_cluster(SourceKind source)
    {
        const string Names = "CREATE configmaps/cut in prod\nUPDATE deployments/web in prod\nUPDATE secrets/db in prod\n"
            + "DELETE secrets/gone in prod\nUPDATE secrets/sealed in prod\n";
        string[] between = ["diff", .. Prod, "--revision", past.Noon, "--to-revision", past.Evening];

        var diff = await ReadAsync(source, between);
        var now = await AskAsync(source, ["diff", .. Prod, "--revision", past.Noon, "--name-only", "--exit-code"]);

        Assert.Equal((5, Names), (now.ExitCode, now.Output));
        Assert.Equal(Names, await ReadAsync(source, [.. between, "--name-only"]));
        Assert.Matches($"\n--- deployments/web in prod, at .*revision {past.Noon}.*\n\\+\\+\\+ deployments/web in prod, at .*\n@@ ", diff);
        Assert.All(
            [ImageChange, "\n-  password: '*** (before)'\n+  password: '*** (after)'\n   user: '***'\n", "\n+# damaged: invalid protobuf"],
            part => Assert.Contains(part, diff, StringComparison.Ordinal));
        Assert.DoesNotMatch("b2xk|bmV3|managedFields", diff);
        Assert.Contains("+  password: bmV3", await ReadAsync(source, [.. between, "--show-secrets"]), StringComparison.Ordinal);
        Assert.Equal("", await ReadAsync(source, [.. between, "--only", "deployments/same", "--exit-code"]));
        var json = JsonNode.Parse(await ReadAsync(source, [.. between, "--only", "deployments/web", "-o", "json"]))!;
        Assert.Equal($"UPDATE {Web} web Deployment", $"{json["change"]} {json["key"]} {json["name"]} {json["after"]!["kind"]}");
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task Changes_and_a_dry_run_show_the_same_diff(SourceKind source)
    {
        var changes = await AskAsync(source, ["archive", "changes", .. Prod, "--only", "deploy/web", "--diff"]);
        var undo = await AskAsync(source, "undo", Web, "--exact", "--revision", past.Noon, "--dry-run", "--api", "3");

        Assert.Matches("UPDATE deployments/web\n  @@ (?s:.*)\n  -      - image: web:1\n  \\+      - image: web:2\n", changes.Output);
        Assert.Matches($"^~ {Web}\n  @@ (?s:.*)\n  -      - image: web:2\n  \\+      - image: web:1\n", undo.Output);
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task Export_writes_old_keys_for_import_and_objects_for_kubectl(SourceKind source)
    {
        Assert.Equal(
            """{"":{"dir":true,"api":"v3"},"motd":"hello"}""" + "\n",
            await ReadAsync(source, "export", "/app", "--revision", past.Noon, "-o", "json"));

        var result = await RunAsync(source, ["export", .. Prod, "--manifests", "--revision", past.Noon]);

        Assert.Equal(4, result.ExitCode);
        Assert.Contains("Not exported: secrets/sealed in prod: it is encrypted at rest", result.Errors, StringComparison.Ordinal);
        Assert.Contains("Not exported: deployments/same in prod: it would lose spec.field 900", result.Errors, StringComparison.Ordinal);
        Assert.Contains("makes them anew: replicasets (1).", result.Errors, StringComparison.Ordinal);
        Assert.Matches("^apiVersion: v1\nkind: Namespace\n(?s:.*)password: b2xk(?s:.*)image: web:1", result.Output);
        Assert.DoesNotMatch("uid|status|managedFields|resourceVersion|name: same", result.Output);
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task A_name_that_matches_nothing_is_reported(SourceKind source)
    {
        string[] only = [.. Prod, "--only", "deploy/web", "--only", "deploy/wbe", "--revision", past.Noon];

        CtlResult[] failed =
        [
            await AskAsync(source, ["diff", .. only]), await RunAsync(source, ["diff", .. only, "--to-revision", past.Evening]),
            await RunAsync(source, ["export", .. only, "--manifests"]),
        ];
        var space = await AskAsync(source, "diff", "/registry/", "--namespace", "prdo", "--revision", past.Noon);

        Assert.All(failed, static result => Assert.True(result is { ExitCode: not 0, Output: "" }, result.ToString()));
        Assert.All(
            [.. failed, await RunAsync(source, ["get", .. only])],
            static result => Assert.Contains("here is no deployments/wbe in prod ", result.Errors, StringComparison.Ordinal));
        Assert.True(space.ExitCode != 0 && space.Errors.Contains("no namespace prdo at either", StringComparison.Ordinal), $"{space}");
    }

    [Theory, MemberData(nameof(Sources))]
    public async Task Changes_knows_the_short_name_of_a_custom_resource(SourceKind source) => Assert.EndsWith(
        "CREATE widgets.example.com/one\n",
        (await AskAsync(source, "archive", "changes", "--namespace", "z", "--only", "wd/one", "--api", "3")).Output,
        StringComparison.Ordinal);

    [Fact]
    public async Task Get_leaves_the_value_of_another_program_as_it_is_and_export_names_what_is_no_object()
    {
        var export = await RunAsync(SourceKind.Snapshot, ["export", "/registry/example.com", "--manifests"]);

        Assert.Equal($"{Widget}\n", await ReadAsync(SourceKind.Snapshot, "get", "/tool/templates/z/one", "--print-value-only"));
        Assert.Equal(4, export.ExitCode);
        Assert.Matches("widgets/y/one: the name in its value does not fit(?s:.*)empty.*: its value is no Kubernetes object", export.Errors);
    }

    [Fact]
    public async Task The_backup_has_times_and_v2_keys()
    {
        var noon = (await AskAsync(SourceKind.Backup, "archive", "changes", "/registry/secrets/prod/s", "--api=3")).Output.Split(' ')[0];
        string[] v2 = ["--api", "2", "--revision", past.Noon];

        Assert.Contains("image: web:1", await ReadAsync(SourceKind.Backup, "get", Web, "--at", noon), StringComparison.Ordinal);
        Assert.Equal("old\n", await ReadAsync(SourceKind.Backup, ["get", "/v2/key", .. v2]));
        Assert.Equal(
            """{"":{"dir":true,"api":"v2"},"key":"old"}""" + "\n",
            await ReadAsync(SourceKind.Backup, ["export", "/v2", .. v2, "-o", "json"]));
        Assert.EndsWith(
            "+++ /v2/key, now\n@@ -1 +1 @@\n-old\n+new\n",
            (await AskAsync(SourceKind.Backup, ["diff", "/v2", .. v2])).Output,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_terminal_gets_colors_and_no_control_character_of_a_value()
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var terminal = new Terminal(Stream.Null, output, TextWriter.Null) { IsOutputTerminal = true, UsesColor = true };
        string[][] lines = [["get", "/app/motd"], ["diff", "/app/", "--revision", past.Noon, "--to-revision", past.Evening]];
        foreach (var line in lines)
        {
            await Program.RunAsync("netcdctl", [.. line, .. past.FlagsOf(SourceKind.Snapshot)], terminal, new Dictionary<string, string>());
        }

        Assert.StartsWith("/app/motd\n\\x1b[2J\n", output.ToString(), StringComparison.Ordinal);
        Assert.EndsWith("\u001b[31m-hello\u001b[0m\n\u001b[32m+\\x1b[2J\u001b[0m\n", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_file_shows_nothing_and_another_cluster_is_compared_by_its_values()
    {
        var (bytes, copy) = (await File.ReadAllBytesAsync(past.Cluster.SnapshotFile), $"{past.Cluster.SnapshotFile}.copy");
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync(copy, bytes);
        var damaged = await Netcdctl.RunAsync("netcdctl", ["get", Web, "--snapshot", copy], input: "");
        Assert.Equal((1, ""), (damaged.ExitCode, damaged.Output));
        Assert.Contains("its checksum does not match", damaged.Errors, StringComparison.Ordinal);

        using var other = new TestRegistry();
        await other.StartAsync(SourceKind.Cluster);
        await other.Member.PutAsync("/app/motd", "other"); // It has the same revision as here.
        await other.SaveSnapshotAsync();
        Assert.EndsWith(
            "-hello\n+other\n",
            await ReadAsync(SourceKind.Snapshot, "diff", "/app/", "--revision", past.Noon, "--to-snapshot", other.SnapshotFile),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_clusters_that_differ_only_in_one_old_value_have_a_difference()
    {
        using var first = new TestRegistry();
        using var second = new TestRegistry();
        foreach (var (cluster, value) in new[] { (first, "one"), (second, "two") })
        {
            await cluster.StartAsync(SourceKind.Cluster);
            await cluster.Member.PutAsync("/app/old", value);
            for (var key = 0; key < 120; key++)
            {
                await cluster.Member.PutAsync($"/app/{key}", "same");
            }
        }

        await first.SaveSnapshotAsync();

        var diff = await second.Member.RunAsync("diff", "/app/", "--snapshot", first.SnapshotFile, "--name-only");
        Assert.Equal("UPDATE /app/old\n", diff.Output);
    }

    [Theory]
    [InlineData("give the point in time", "diff", "/app/")]
    [InlineData("is before the first", "diff", "/app/", "--revision", "4", "--to-revision", "3")]
    [InlineData("has neither times", "get", "/app/motd", "--at", "1m")]
    [InlineData("cannot be combined", "get", "/app/motd", "--rev", "3", "--revision", "4")]
    [InlineData("--only needs --namespace", "export", "/app", "--only", "pods/a")]
    public async Task Flags_that_do_not_fit_are_refused(string reason, params string[] arguments)
    {
        var result = await past.Cluster.Member.RunAsync(arguments);

        Assert.True(result.ExitCode != 0 && result.Errors.Contains(reason, StringComparison.Ordinal), result.ToString());
    }

    private Task<CtlResult> AskAsync(SourceKind source, params string[] arguments) =>
        past.Cluster.Member.RunAsync([.. arguments, .. past.FlagsOf(source)]);

    /// <summary>For a file or a backup, the flags name a certificate that does not exist, and no running cluster.</summary>
    private Task<CtlResult> RunAsync(SourceKind source, string[] arguments) => source == SourceKind.Cluster
        ? AskAsync(source, arguments)
        : Netcdctl.RunAtAsync("https://127.0.0.1:1", ["--cacert", "missing.crt", .. arguments, .. past.FlagsOf(source)]);

    private async Task<string> ReadAsync(SourceKind source, params string[] arguments)
    {
        var result = await RunAsync(source, arguments);
        Assert.True(result.ExitCode == 0, result.ToString());
        return result.Output;
    }

    /// <summary>A member with a backup and a snapshot file, whose keys have changed between two revisions. Tests only read it.</summary>
    public sealed class Afternoon : IAsyncLifetime
    {
        internal TestRegistry Cluster { get; } = new();

        public string Noon { get; private set; } = "";

        public string Evening { get; private set; } = "";

        public async ValueTask InitializeAsync()
        {
            await Cluster.StartAsync(SourceKind.Backup);
            await Cluster.Member.PutAsync("/app/motd", "hello");
            await Cluster.Member.V2.Keys.SetAsync("/v2/key", "old");
            await Cluster.PutAsync("namespaces/prod", new Manifest((1, "metadata", new Manifest((1, "name", "prod")))));
            await Cluster.PutAsync("replicasets/prod/web-1", new Manifest((1, "metadata", new Manifest(
                (1, "name", "web-1"), (3, "namespace", "prod"), (13, "ownerReferences[]", new Manifest((6, "controller", true)))))));
            await Cluster.PutAsync("deployments/prod/same", Same(manager: "helm"));
            await Task.WhenAll( // A listing jumps over them.
                from space in (string[])["a", "prod-2", "z"]
                from name in Enumerable.Range(0, 20)
                select Cluster.PutBytesAsync($"deployments/{space}/{name}", TestObjects.Deployment($"{name}", "other", space: space)));
            await Cluster.PutBytesAsync("deployments/prod/web", TestObjects.Deployment("web", "web:1"));
            await Cluster.PutBytesAsync("secrets/prod/db", TestObjects.Secret("db", "old"));
            await Cluster.PutBytesAsync("secrets/prod/gone", TestObjects.Secret("gone", "old"));
            Noon = $"{await Cluster.PutBytesAsync("secrets/prod/sealed", "k8s:enc:aesgcm:v1:k:1"u8.ToArray())}";
            await Cluster.RunAsync(exitCode: 0, "archive", "list"); // So the later writes have a later time.

            await Cluster.PutBytesAsync("deployments/prod/web", TestObjects.Deployment("web", "web:2"));
            await Cluster.Member.V2.Keys.SetAsync("/v2/key", "new");
            await Cluster.PutAsync("deployments/prod/same", Same(manager: "kubectl"));
            await Cluster.PutBytesAsync("deployments/z/0", TestObjects.Deployment("0", "changed", space: "z"));
            await Cluster.PutBytesAsync("secrets/prod/db", TestObjects.Secret("db", "new"));
            await Cluster.PutBytesAsync("secrets/prod/sealed", "k8s:enc:aesgcm:v1:k:2"u8.ToArray());
            await Cluster.PutBytesAsync("configmaps/prod/cut", TestObjects.Secret("cut", "new")[..^5]);
            await Cluster.DeleteAsync("secrets/prod/gone");
            await Cluster.Member.PutAsync(
                "/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com",
                """{"spec":{"names":{"shortNames":["wd"]}}}""");
            await Cluster.Member.PutAsync("/registry/example.com/widgets/z/one", Widget);
            await Cluster.Member.PutAsync("/registry/example.com/widgets/y/one", Widget);
            await Cluster.Member.PutAsync("/registry/example.com/widgets/z/empty", "");
            await Cluster.Member.PutAsync("/tool/templates/z/one", Widget);
            Evening = $"{(await Cluster.Member.PutAsync("/app/motd", "\u001b[2J")).Header.Revision}";
            await Cluster.SaveSnapshotAsync();
            await Cluster.RunAsync(exitCode: 0, "archive", "list");

            static Manifest Same(string manager) => new(
                (1, "metadata", new Manifest((1, "name", "same"), (3, "namespace", "prod"), (17, "", new Manifest((1, "", manager))))),
                (2, "spec", new Manifest((900, "", "later"))));
        }

        public ValueTask DisposeAsync()
        {
            Cluster.Dispose();
            return ValueTask.CompletedTask;
        }

        public string[] FlagsOf(SourceKind source) =>
            source switch { SourceKind.Backup => Cluster.Backup, SourceKind.Snapshot => ["--snapshot", Cluster.SnapshotFile], _ => [] };
    }
}
