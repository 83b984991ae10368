using Netcd.EndToEnd.Tests.Setups;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Discovery;

/// <summary>Members bootstrap a cluster through a discovery service.</summary>
public sealed class DiscoveryTests
{
    public static TheoryData<string, string[]> Clusters => new()
    {
        { "netcd", ["netcd", "netcd", "netcd"] },
        { "etcd", ["netcd", "netcd"] }, // Any server with the v2 keys API works.
        { "netcd", ["etcd", "netcd", "netcd"] }, // The protocol is etcd's.
    };

    [Theory, MemberData(nameof(Clusters))]
    public async Task Members_find_each_other(string service, string[] members)
    {
        using var directory = new TemporaryDirectory();
        using var registry = await StartRegistryAsync(directory, service);
        var url = service == "netcd"
            ? await NewUrlAsync(registry, members.Length)
            : await RegisterAsync(registry, members.Length);
        var servers = members.Select((program, number) => Launch(program, directory, $"n{number}", "--discovery", url)).ToList();
        try
        {
            foreach (var server in servers)
            {
                await Poll.UntilAsync(
                    "the member knows all others",
                    async () => await MemberCountAsync(server) == members.Length ? "yes" : null,
                    () => string.Join('\n', servers.Select(one => one.Log)));
            }
        }
        finally
        {
            servers.ForEach(server => server.Dispose());
        }
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Debians_discovery_service_keeps_its_registry_in_netcd()
    {
        using var machine = new IsolatedMachine();

        var run = await machine.RunAsync("Discovery/by-service.sh");

        Assert.True(run.Status == 0 && run.Output.EndsWith("done\n", StringComparison.Ordinal), run.Output + run.Errors);
    }

    [Fact]
    public async Task A_surplus_member_or_a_wrong_token_fails_with_the_reason()
    {
        using var directory = new TemporaryDirectory();
        using var registry = await StartRegistryAsync(directory, "netcd");
        var url = await NewUrlAsync(registry, size: 1);
        using var first = await BootstrapSingleMemberAsync(directory, url);

        using var second = Launch("netcd", directory, "second", "--discovery", url, "--discovery-fallback", "exit");
        using var lost = Launch("netcd", directory, "lost", "--discovery", $"{url}x", "--discovery-fallback", "exit");

        Assert.Equal(1, await second.WaitForExitAsync());
        Assert.Contains("discovery: cluster is full", second.Log, StringComparison.Ordinal);
        Assert.Equal(1, await lost.WaitForExitAsync());
        Assert.Contains("discovery: size key not found", lost.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_surplus_member_becomes_a_proxy()
    {
        using var directory = new TemporaryDirectory();
        using var registry = await StartRegistryAsync(directory, "netcd");
        var url = await NewUrlAsync(registry, size: 1);
        using var first = await BootstrapSingleMemberAsync(directory, url);

        using var second = Launch("netcd", directory, "second", "--discovery", url);
        await Poll.UntilAsync(
            "the second passes requests on", async () => await MemberCountAsync(second) == 1 ? "yes" : null, () => second.Log);

        await Poll.UntilLoggedAsync("falling back to proxy", () => second.Log);
        Assert.True(File.Exists(Path.Combine(second.Options.DataDir, "proxy", "cluster")));
    }

    [Fact]
    public async Task A_proxy_waits_for_the_cluster()
    {
        using var directory = new TemporaryDirectory();
        using var registry = await StartRegistryAsync(directory, "netcd");
        var url = await NewUrlAsync(registry, size: 1);
        using var proxy = Launch("netcd", directory, "proxy", "--discovery", url, "--proxy", "on");
        await Poll.UntilAsync(
            "the proxy waits", () => proxy.Log.Contains("found 0 peer(s), waiting for 1 more", StringComparison.Ordinal));

        using var first = Launch("netcd", directory, "first", "--discovery", url);

        await Poll.UntilAsync(
            "the proxy passes requests on", async () => await MemberCountAsync(proxy) == 1 ? "yes" : null, () => proxy.Log);
    }

    private static ServerProgram ProgramOf(string name) => name == "etcd" ? TestServers.Etcd : TestServers.Netcd;

    private static Task<ServerProcess> StartRegistryAsync(TemporaryDirectory directory, string program) => ServerProcess.StartAsync(
        ProgramOf(program), OptionsOf(directory, "service", program == "netcd" ? ["--discovery-service"] : []));

    /// <summary>Starts a single-member cluster and waits until it serves.</summary>
    private static async Task<ServerProcess> BootstrapSingleMemberAsync(TemporaryDirectory directory, string url)
    {
        var first = Launch("netcd", directory, "first", "--discovery", url);
        await Poll.UntilAsync(
            "the first member serves", async () => await MemberCountAsync(first) == 1 ? "yes" : null, () => first.Log);
        return first;
    }

    private static ServerProcess Launch(string program, TemporaryDirectory directory, string name, params string[] extra) =>
        ServerProcess.Launch(ProgramOf(program), OptionsOf(directory, name, extra) with { InitialCluster = "" });

    private static ServerOptions OptionsOf(TemporaryDirectory directory, string name, string[] extra) =>
        new() { Name = name, DataDir = directory.Child(name), Extra = extra };

    private static async Task<string> NewUrlAsync(ServerProcess registry, int size)
    {
        using var http = new HttpClient();
        return await http.GetStringAsync(new Uri($"{registry.Options.ClientUrl}/new?size={size}"));
    }

    private static async Task<string> RegisterAsync(ServerProcess registry, int size)
    {
        await registry.SendAsync(TestKit.RawHttp.RawRequest.Create(
            "PUT", "/v2/keys/cluster/_config/size", [("Content-Type", TestKit.RawHttp.RawRequest.Form)], $"value={size}"));
        return $"{registry.Options.ClientUrl}/v2/keys/cluster";
    }

    private static async Task<int> MemberCountAsync(ServerProcess server)
    {
        try
        {
            var body = (await server.GetAsync("/v2/members")).Body;
            return body.Split("\"clientURLs\":[\"").Length - 1;
        }
        catch (IOException)
        {
            return 0; // Not serving yet.
        }
    }
}
