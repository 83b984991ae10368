using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Lifecycle;

public sealed class ProbeAndSwitchTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("NOSPACE", "[+]data_corruption ok\n")]
    [InlineData("CORRUPT", "[-]data_corruption failed: alarm activated: CORRUPT\n")]
    public async Task Only_corruption_makes_a_member_unready(string alarm, string line)
    {
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, new ServerOptions { DataDir = _folder.Child("data") });

        await server.CallAsync("maintenance/alarm", $$"""{"action":"ACTIVATE","memberID":1,"alarm":"{{alarm}}"}""");

        var ready = await server.GetAsync("/readyz?verbose");
        Assert.Equal(alarm == "CORRUPT" ? 503 : 200, ready.Status);
        Assert.StartsWith(line, ready.Body, StringComparison.Ordinal);
        Assert.Equal(200, (await server.GetAsync("/livez")).Status);
        Assert.Equal(503, (await server.GetAsync("/health?serializable=true")).Status);
        Assert.Equal(200, (await server.GetAsync($"/health?serializable=true&exclude={alarm}")).Status);
    }

    [Fact]
    public async Task Turning_the_v2_API_off_closes_it_and_keeps_its_keys()
    {
        var options = new ServerOptions { DataDir = _folder.Child("data") };
        using (var before = await ServerProcess.StartAsync(TestServers.Netcd, options))
        {
            Assert.Equal(201, (await before.SendAsync(RawRequest.WithForm("POST", "/v2/keys/queue", "value=1"))).Status);
            await before.StopAsync();
        }

        using (var off = await ServerProcess.StartAsync(TestServers.Netcd, options with { Extra = ["--enable-v2=false"] }))
        {
            foreach (var path in new[] { "/v2/keys/queue", "/v2/members", "/v2/auth/users", "/v2/stats/self", "/v2/machines" })
            {
                Assert.Equal(404, (await off.GetAsync(path)).Status);
            }

            await off.CallAsync("kv/put", """{"key":"YQ=="}""");
            await off.StopAsync();
        }

        using var after = await ServerProcess.StartAsync(TestServers.Netcd, options);
        Assert.Equal(200, (await after.GetAsync("/v2/keys/queue")).Status);
    }
}
