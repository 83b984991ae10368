using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Auth;

/// <summary><c>--root-password-file</c> turns v3 authentication on before the first request is served.</summary>
public sealed class RootPasswordTests : IDisposable
{
    private const string Put = """{"key":"YQ=="}""";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_first_request_already_needs_the_password_and_a_later_one_is_kept()
    {
        var options = await OptionsWithAsync("\uFEFFfirst one\r\n");
        using (var server = ServerProcess.Launch(TestServers.Netcd, options))
        {
            using var early = await Poll.UntilAsync("the port is open", () => TryConnectAsync(server), () => server.Log);
            Assert.Equal(400, (await early.ExchangeAsync(RawRequest.Create("POST", "/v3/kv/put", headers: [], Put))).Status);
            Assert.Equal(401, (await server.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/a", "value=1"))).Status);
            Assert.Equal(200, await SendAsync(server, "first one", "auth/user/changepw", """{"name":"root","password":"changed"}"""));
            await server.KillAsync();
        }

        using var restarted = await ServerProcess.StartAsync(TestServers.Netcd, options);
        await Poll.UntilAsync(
            "the changed password holds",
            async () => await SendAsync(restarted, "changed", "kv/put", Put) == 200 ? "" : null,
            () => restarted.Log);
        Assert.DoesNotContain("first one", restarted.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_root_that_a_client_made_while_authentication_was_off_gets_the_password_and_the_role()
    {
        var options = await OptionsWithAsync("secret");
        using (var open = await ServerProcess.StartAsync(TestServers.Netcd, options with { Extra = [] }))
        {
            var add = RawRequest.Create("POST", "/v3/auth/user/add", headers: [], """{"name":"root","password":"planted"}""");
            Assert.Equal(200, (await open.SendAsync(add)).Status);
            await open.StopAsync();
        }

        using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);

        Assert.NotEqual(200, await SendAsync(server, "planted", "kv/put", Put));
        Assert.Equal(200, await SendAsync(server, "secret", "kv/put", Put));
    }

    [Fact]
    public async Task An_empty_file_stops_the_start()
    {
        var options = await OptionsWithAsync("\n");

        var exit = await Assert.ThrowsAsync<ServerExitedException>(() => ServerProcess.StartAsync(TestServers.Netcd, options));

        Assert.Contains("the file is empty", exit.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_with_data_needs_the_file_only_if_authentication_is_off(bool isOn)
    {
        var options = await OptionsWithAsync("secret");
        using (var first = await ServerProcess.StartAsync(TestServers.Netcd, isOn ? options : options with { Extra = [] }))
        {
            await first.StopAsync();
        }

        File.Delete(_directory.Child("password"));
        if (isOn)
        {
            using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);
            Assert.Equal(200, await SendAsync(server, "secret", "kv/put", Put));
            return;
        }

        var exit = await Assert.ThrowsAsync<ServerExitedException>(() => ServerProcess.StartAsync(TestServers.Netcd, options));
        Assert.Contains("v3 authentication is off", exit.Message, StringComparison.Ordinal);
    }

    private static async Task<RawConnection?> TryConnectAsync(ServerProcess server)
    {
        try
        {
            return await server.ConnectAsync();
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static async Task<int> SendAsync(ServerProcess server, string password, string path, string json)
    {
        var login = $"Basic {Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes($"root:{password}"))}";
        return (await server.SendAsync(RawRequest.Create("POST", $"/v3/{path}", [("Authorization", login)], json))).Status;
    }

    private async Task<ServerOptions> OptionsWithAsync(string content)
    {
        await File.WriteAllTextAsync(_directory.Child("password"), content);
        return new ServerOptions
        {
            DataDir = _directory.Child("data"),
            Extra = ["--root-password-file", _directory.Child("password"), "--bcrypt-cost", "4"],
        };
    }
}
