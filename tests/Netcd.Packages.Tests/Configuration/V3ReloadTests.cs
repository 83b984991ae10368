using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Client.V3.Transactions;
using Netcd.Extensions.Configuration;
using Netcd.Testing;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Configuration;

/// <summary>Configuration loaded from v3 keys, across changes, compactions and failures of members.</summary>
public sealed class V3ReloadTests
{
    private readonly ConcurrentQueue<Exception> _errors = new();

    [Fact]
    public async Task A_transaction_is_one_reload_and_a_prefix_selects_only_its_own_keys()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        var client = cluster.V3Client;
        await client.PutAsync("/app", """{"Top":1}""");
        await client.PutAsync("/app/Mail", """{"From":"a"}""");
        await client.PutAsync("/app-other/Mail", "2");
        await client.PutAsync("app:Mail:To", "b");
        using var configuration = Build(cluster, "/app", options => options.Format = ValueFormat.Json);
        using var colons = (ConfigurationRoot)new ConfigurationBuilder().AddNetcdV3("app:", cluster.ConnectionString).Build();
        var seen = new ConcurrentQueue<string>();
        using var subscription = ChangeToken.OnChange(configuration.GetReloadToken, () => seen.Enqueue(Describe(configuration)));
        Assert.Equal(("Mail:From=a Top=1", "Mail:To=b"), (Describe(configuration), Describe(colons)));

        await client.CommitAsync(new V3Transaction().Then(
            V3Operation.Delete("/app/Mail"), V3Operation.Put("/app/A/B", "3"), V3Operation.Put("/app.x", "4")));

        await Poll.UntilAsync("the settings are reloaded", () => !seen.IsEmpty);
        Assert.Equal(["A:B=3 Top=1"], seen);
        Assert.Empty(_errors);
    }

    [Fact]
    public async Task Reloading_continues_when_the_watched_member_is_killed_or_cut_off()
    {
        await using var cluster = await NetcdTestCluster.StartAsync(3);
        var leader = await cluster.FindLeaderAsync();
        var others = cluster.Members.Where(member => member != leader).Select(member => member.Endpoint).ToArray();
        var writer = cluster.CreateV3Client(options => options with { Endpoints = others });
        void WatchLeader(NetcdV3ConfigurationOptions options) => options.Client = new() { Endpoints = [leader.Endpoint, .. others] };

        foreach (var (value, fail) in (IEnumerable<(string, Func<Task>)>)[("killed", leader.KillAsync), ("cut off", PartitionAsync)])
        {
            using var configuration = Build(cluster, "/app/", WatchLeader);
            await PutAndAwaitAsync(writer, configuration, $"before {value}");
            await fail();
            await Poll.UntilAsync("another member leads", () => cluster.Members.Any(member => member != leader && member.IsLeader));
            await PutAndAwaitAsync(writer, configuration, value);
            await (leader.IsRunning ? Task.CompletedTask : leader.StartAsync());
        }

        Task PartitionAsync()
        {
            cluster.Partition(leader);
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task Changes_that_were_compacted_before_the_watch_saw_them_are_loaded()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.V3Client.PutAsync("/app/deleted", "1");
        var gate = new WatchGate();
        using var configuration = Build(cluster, "/app/", options => options.Client = options.Client with { Wrap = gate.Wrap });
        await gate.Reached.Task.WaitAsync(Poll.Deadline);

        await cluster.V3Client.DeleteAsync("/app/deleted");
        await cluster.V3Client.PutAsync("/app/colour", "blue");
        await cluster.V3Client.Keys.CompactAsync(new CompactionRequest { Revision = await cluster.V3Client.PutAsync("/other", "") });
        gate.Open.SetResult();

        await Poll.UntilAsync("the settings are reloaded", () => Describe(configuration) == "colour=blue");
        await PutAndAwaitAsync(cluster.V3Client, configuration, "green");
        Assert.Empty(_errors);
    }

    [Fact]
    public async Task A_cluster_that_returns_with_lower_revisions_is_followed()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        var failedAttempts = 0;
        using var configuration = Build(cluster, "/app/", options =>
            options.Client = options.Client with { OnTransientFailure = _ => Interlocked.Increment(ref failedAttempts) });
        await cluster.V3Client.PutAsync("/app/old", "1");
        await PutAndAwaitAsync(cluster.V3Client, configuration, "blue");

        await cluster.Members[0].KillAsync();
        await Poll.UntilAsync("the provider notices", () => Volatile.Read(ref failedAttempts) > 0);
        Directory.Delete(cluster.Members[0].DataDirectory, recursive: true);
        await cluster.Members[0].StartAsync();

        await PutAndAwaitAsync(cluster.CreateV3Client(), configuration, "green");
        Assert.Null(configuration["old"]);
    }

    [Fact]
    public async Task Without_a_member_startup_fails_unless_there_are_last_good_settings()
    {
        using var directory = new TemporaryDirectory();
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.V3Client.PutAsync("/app/colour", "blue");
        Build(cluster, "/empty/", _ => { }).Dispose();
        Build(cluster, "/app/", options => (options.LastGoodFile, options.ReloadOnChange) = (directory.Child("last"), false)).Dispose();
        await cluster.Members[0].KillAsync();
        var timeout = TimeSpan.FromMilliseconds(100);

        var failure = Assert.Throws<InvalidOperationException>(() => Build(cluster, "/app/", options => options.LoadTimeout = timeout));
        using var cached = Build(cluster, "/app/", options =>
            (options.LastGoodFile, options.LoadTimeout) = (directory.Child("last"), timeout));

        Assert.Contains($"/app/ at {cluster.ConnectionString}", failure.Message, StringComparison.Ordinal);
        Assert.Equal("blue", cached["colour"]);
        Assert.Equal(2, _errors.OfType<TimeoutException>().Count());
        await cluster.Members[0].StartAsync();
        await PutAndAwaitAsync(cluster.CreateV3Client(), cached, "green");
    }

    [Fact]
    public async Task A_missing_permission_is_reported_and_can_be_granted_later()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.V3Client.PutAsync("/later/colour", "blue");
        await V3Users.EnableAsync(cluster.V3Client);
        using var configuration = Build(cluster, "/later/", options =>
            (options.Client, options.Optional) = (V3Users.AsUser(options.Client), true));
        Assert.Equal(V3Errors.PermissionDenied, _errors.First().Message);

        await V3Users.GrantAsync(cluster.CreateV3Client(V3Users.AsRoot), "/later/");

        await Poll.UntilAsync("the settings are loaded", () => configuration["colour"] == "blue");
    }

    [Fact]
    public async Task A_prefix_without_a_slash_needs_permissions_only_for_its_key_and_its_children()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.V3Client.PutAsync("/app/colour", "1");
        await V3Users.EnableAsync(cluster.V3Client);
        var root = cluster.CreateV3Client(V3Users.AsRoot);
        await root.Auth.RoleGrantPermissionAsync(new() { Name = V3Users.User, Perm = new() { Key = V3KeyRange.Of("/app").Key } });
        using var configuration = Build(cluster, "/app", options =>
            (options.Client, options.Format) = (V3Users.AsUser(options.Client), ValueFormat.Json));
        var seen = new ConcurrentQueue<string>();
        using var subscription = ChangeToken.OnChange(configuration.GetReloadToken, () => seen.Enqueue(Describe(configuration)));

        await root.CommitAsync(new V3Transaction().Then(V3Operation.Put("/app", """{"Top":1}"""), V3Operation.Put("/app/colour", "2")));
        await Poll.UntilAsync("both keys are reloaded", () => !seen.IsEmpty);
        await root.DeleteAsync("/app");
        await Poll.UntilAsync("the deletion is reloaded", () => seen.Count > 1);

        Assert.Equal(["Top=1 colour=2", "colour=2"], seen);
        Assert.Empty(_errors);
    }

    [Fact]
    public async Task JSON_may_have_a_byte_order_mark_and_an_invalid_value_fails_startup_unless_it_is_optional()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.V3Client.PutAsync("/app/Logging", "\uFEFF{\"Level\": \"Warning\"}\r\n");
        await cluster.V3Client.PutAsync("/app/Mail", "{");

        var failure = Assert.Throws<InvalidOperationException>(() => Build(cluster, "/app/", options => options.Format = ValueFormat.Json));
        using var optional = Build(cluster, "/app/", options => (options.Format, options.Optional) = (ValueFormat.Json, true));

        Assert.Contains("the value of /app/Mail is not valid JSON", failure.Message, StringComparison.Ordinal);
        Assert.Equal("Logging:Level=Warning", Describe(optional));
        var contract =
            JsonSerializerOptions.Default.GetTypeInfo<Dictionary<string, string>>();
        Assert.Equal("Warning", (await cluster.V3Client.GetJsonAsync("/app/Logging", contract))?["Level"]);
    }

    [Fact]
    public async Task A_key_that_another_hides_is_reported_at_startup_and_after_each_write_of_it()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.V3Client.PutAsync("/app/mail/host", "old");
        await cluster.V3Client.PutAsync("/app/Mail/Host", "old");
        using var configuration = Build(cluster, "/app/", _ => { });
        Assert.StartsWith("The key /app/mail/host overrides /app/Mail/Host,", Assert.Single(_errors).Message, StringComparison.Ordinal);

        await PutAndAwaitAsync(cluster.V3Client, configuration, "blue");
        Assert.Single(_errors);
        await cluster.V3Client.PutAsync("/app/Mail/Host", "new");
        await PutAndAwaitAsync(cluster.V3Client, configuration, "green");
        Assert.Equal((2, "old"), (_errors.Count, configuration["Mail:Host"]));
        await cluster.V3Client.DeleteAsync("/app/mail/host");
        await PutAndAwaitAsync(cluster.V3Client, configuration, "red");
        Assert.Equal((2, "new"), (_errors.Count, configuration["Mail:Host"]));
    }

    [Fact]
    public async Task A_key_may_override_the_JSON_above_it_but_the_reverse_is_reported()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.V3Client.PutAsync("/app/A", """{"X":1}""");
        await cluster.V3Client.PutAsync("/app/A/X", "2");
        await cluster.V3Client.PutAsync("/app/b", """{"X":1}""");
        await cluster.V3Client.PutAsync("/app/B/X", "2");

        using var configuration = Build(cluster, "/app/", options => options.Format = ValueFormat.Json);

        Assert.Equal(("2", "1"), (configuration["A:X"], configuration["B:X"]));
        Assert.StartsWith("The key /app/b overrides /app/B/X,", Assert.Single(_errors).Message, StringComparison.Ordinal);
    }

    private static string Describe(ConfigurationRoot configuration) => string.Join(
        ' ', configuration.AsEnumerable().Where(pair => pair.Value is not null).Select(pair => $"{pair.Key}={pair.Value}").Order());

    private static async Task PutAndAwaitAsync(NetcdV3Client client, ConfigurationRoot configuration, string colour)
    {
        await client.GetAsync("/app/colour"); // A read finds a member that has a leader; a write is not repeated.
        await client.PutAsync("/app/colour", colour);
        await Poll.UntilAsync($"the colour is {colour}", () => configuration["colour"] == colour);
    }

    private ConfigurationRoot Build(NetcdTestCluster cluster, string prefix, Action<NetcdV3ConfigurationOptions> configure) =>
        (ConfigurationRoot)new ConfigurationBuilder().AddNetcdV3(prefix, options =>
        {
            options.Client = new NetcdV3ClientOptions { Endpoints = cluster.Endpoints };
            options.LoadTimeout = Poll.Deadline;
            options.OnError = _errors.Enqueue;
            configure(options);
        }).Build();
}
