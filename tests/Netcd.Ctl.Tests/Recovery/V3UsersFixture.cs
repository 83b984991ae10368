using System.Text.Json;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>The data directory of a netcd that has v3 users but never had a key, and the copies taken while it ran.</summary>
public sealed class V3UsersFixture : IAsyncLifetime, IDisposable
{
    public const string RootPassword = "root-secret";
    public const string UserPassword = "ann-secret";
    public const string AsRoot = $"--user=root:{RootPassword}";

    private readonly TemporaryDirectory _directory = new();

    /// <summary>The data directory, as left by SIGKILL. The first users are in its <c>db</c>, and the later changes in its log.</summary>
    public string Data => _directory.Child("data");

    public string Backup => _directory.Child("backup");

    public string Snapshot => _directory.Child("snapshot.db");

    /// <summary>Tokens of root: one in <c>db</c>, and one only in the log.</summary>
    public List<string> Tokens { get; } = [];

    public string Metrics { get; private set; } = "";

    public async Task InitializeAsync()
    {
        var options = new ServerOptions { DataDir = Data };
        using (var first = await V3BackupFixture.StartAsync(options))
        {
            await EtcdctlV3.RunAsync(options, "user", "add", $"root:{RootPassword}");
            await EtcdctlV3.RunAsync(options, "user", "grant-role", "root", "root");
            await EtcdctlV3.RunAsync(options, "role", "add", "app");
            await EtcdctlV3.RunAsync(options, "role", "grant-permission", "app", "readwrite", "a", "b");
            await EtcdctlV3.RunAsync(options, "auth", "enable");
            Tokens.Add(await LogInAsync(first, "root", RootPassword));
            await first.StopAsync();
        }

        using var server = await V3BackupFixture.StartAsync(options);
        await EtcdctlV3.RunAsync(options, AsRoot, "user", "add", $"ann:{UserPassword}");
        await EtcdctlV3.RunAsync(options, AsRoot, "user", "grant-role", "ann", "app");
        Tokens.Add(await LogInAsync(server, "root", RootPassword));
        await PostAsync(server, "/v3/auth/authenticate", """{"name":"ann","password":"guess"}""");
        Metrics = (await server.GetAsync("/metrics")).Body;
        var backup = await Netcdctl.RunAsync(["backup", "--data-dir", Data, "--backup-dir", Backup], "");
        Assert.True(backup.ExitCode == 0, backup.ToString());
        await EtcdctlV3.RunAsync(options, AsRoot, "snapshot", "save", Snapshot);
        await server.KillAsync();
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _directory.Dispose();

    public static async Task<string> LogInAsync(ServerProcess server, string user, string password)
    {
        var response = await PostAsync(server, "/v3/auth/authenticate", $$"""{"name":"{{user}}","password":"{{password}}"}""");
        using var json = JsonDocument.Parse(response);
        return json.RootElement.TryGetProperty("token", out var token) ? token.GetString()! : throw new InvalidOperationException(response);
    }

    public static async Task<string> PostAsync(ServerProcess server, string path, string body, string? token = null)
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var request = new HttpRequestMessage(HttpMethod.Post, server.Options.ClientUrl + path) { Content = new StringContent(body) };
        if (token is not null)
        {
            request.Headers.TryAddWithoutValidation("Authorization", token);
        }

        using var response = await client.SendAsync(request);
        return await response.Content.ReadAsStringAsync();
    }
}
