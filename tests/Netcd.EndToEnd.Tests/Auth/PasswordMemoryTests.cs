using System.Text;
using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Auth;

/// <summary>Tests that a password stays in memory no longer than its request.</summary>
/// <remarks>Each request uses a unique password, so a match identifies the request that leaked it.</remarks>
public sealed class PasswordMemoryTests : IAsyncLifetime
{
    private const string Users = "/v2/auth/users/";
    private const string Root = "R00t-set-by-put";

    private readonly TemporaryDirectory _directory = new();
    private readonly HashSet<(string User, string Password)> _sent = [("root", Root)];
    private ServerProcess _server = null!;

    public async ValueTask InitializeAsync() =>
        _server = await ServerProcess.StartAsync(TestServers.Netcd, new ServerOptions { DataDir = _directory.Path });

    public ValueTask DisposeAsync()
    {
        _server.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task No_password_stays_in_memory_whether_it_is_set_cached_or_rejected()
    {
        Assert.Equal(201, await PutAsync("root", Root, login: ""));
        Assert.Equal(201, await PutAsync("al", Track("al", "Set-with-auth-off"), login: ""));
        Assert.Equal(200, await SendAsync(BasicAuth.Request("PUT", "/v2/auth/enable", login: "")));

        // Logins: correct, cached, wrong, for an unknown user, and on paths that respond before or without authenticating.
        Assert.Equal(200, await LoginAsync("/v2/keys/", "root", Root));
        Assert.Equal(200, await LoginAsync("/v2/keys/", "root", Root));
        Assert.Equal(401, await LoginAsync("/v2/keys/", "root", "Wr0ng-zebra"));
        Assert.Equal(401, await LoginAsync("/v2/keys/", "nobody", "Of-no-user-zebra"));
        Assert.Equal(401, await LoginAsync("/v2/keys/", "root", new string('x', 3000) + "Long-zebra"));
        Assert.Equal(200, await LoginAsync("/v2/machines", "root", "Open-path-zebra"));
        Assert.Equal(404, await LoginAsync("/v2/nothing", "root", "Not-found-zebra"));
        Assert.Equal(301, await LoginAsync("//v2/keys", "root", "Redirected-zebra"));

        // Headers that are not parsed as credentials, and malformed requests.
        Assert.Equal(401, await SendHeadAsync($"Authorization: Basic  {Encoded("Two-blanks-zebra")}\r\n"));
        Assert.Equal(401, await SendHeadAsync($"Authorization: Other {Encoded("Other-scheme-zebra")}\r\n"));
        Assert.Equal(200, await SendHeadAsync($"Authorization:\r\nAuthorization: Basic {Encoded("Second-header-zebra")}\r\n"));
        Assert.Equal(400, await SendHeadAsync($"Authorization: Basic {Encoded("Bad-line-after-zebra")}\r\nno colon\r\n"));
        Assert.Equal(400, await SendHeadAsync($"no colon\r\nAuthorization: Basic {Encoded("Bad-line-before-zebra")}\r\n"));

        // Bodies: accepted, and rejected for their content, their sender or their target.
        Assert.Equal(200, await PutAsync("al", Track("al", "Changed-zebra")));
        Assert.Equal(200, await PutAsync("al", Track("al", "Large-body-zebra"), before: $"\"pad\":\"{new string('x', 200_000)}\","));
        Assert.Equal(400, await PutAsync("al", Track("al", "Other-name-zebra"), before: "\"user\":\"other\","));
        Assert.Equal(400, await PutAsync("al", Track("al", "Bad-json-zebra"), after: ","));
        Assert.Equal(400, await PutAsync("al", Track("al", "Bad-type-zebra"), after: ",\"roles\":1"));
        Assert.Equal(400, await PutAsync("al", Track("al", "Twice-zebra"), after: ",\"roles\":[\"a\"],\"grant\":[\"b\"]"));
        Assert.Equal(404, await PutAsync("bo", Track("bo", "No-such-user-zebra"), after: ",\"grant\":[\"b\"]"));
        Assert.Equal(401, await PutAsync("al", Track("al", "Not-root-zebra"), login: "al:Large-body-zebra"));
        Assert.Equal(405, await PutAsync("al", Track("al", "By-post-zebra"), method: "POST"));
        Assert.Equal(301, await PutAsync("/al", Track("/al", "Redirected-body-zebra")));

        // Requests that arrive in fragments and are never completed.
        await SendTruncatedAsync(BasicAuth.Request("GET", "/v2/keys/", $"root:{Track("root", "Cut-head-zebra")}").Bytes, missingBytes: 4);
        await SendTruncatedAsync(
            BasicAuth.Request("PUT", Users + "al", $"root:{Root}", Body("al", Track("al", "Cut-body-zebra"))).Bytes, missingBytes: 1);

        await ExpectNoLeakAsync();
    }

    [Fact]
    public async Task A_garbage_collection_during_a_write_leaves_no_copy_of_its_password()
    {
        Assert.Equal(201, await PutAsync("root", Root, login: ""));

        // After 4 MiB of allocations, the member collects while it applies a write.
        var before = await CountCollectionsAsync();
        while (await CountCollectionsAsync() == before)
        {
            var put = BasicAuth.Request("PUT", $"/v2/keys/a?value={new string('x', 30_000)}", $"root:{Track("root", "Moved-zebra")}");
            Assert.InRange(await SendAsync(put), 200, 201);
        }

        await ExpectNoLeakAsync();

        async Task<int> CountCollectionsAsync() =>
            (int)JsonNode.Parse((await _server.GetAsync("/debug/vars")).Body)!["memstats"]!["NumGC"]!;
    }

    private async Task ExpectNoLeakAsync()
    {
        List<string> leaks = [];
        await Poll.UntilAsync(
            "only the user's hash is in memory",
            () => Task.FromResult((leaks = FindLeaks()) is [] ? "yes" : null), // A response may precede the wipe of its password.
            explain: () => string.Join(", ", leaks));
    }

    /// <summary>Returns the passwords that are still in memory, as UTF-8 or UTF-16, plain or base64-encoded as in a header.</summary>
    private List<string> FindLeaks()
    {
        var hash = Encoding.UTF8.GetBytes("\"password\":\"$2a$10$"); // A positive control: the scan must find this.
        List<(string What, byte[] Text)> texts = [];
        foreach (var (user, password) in _sent)
        {
            var suffix = password[^Math.Min(password.Length, 24)..]; // The end of a long password is enough, and is its distinctive part.
            var header = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"))[^20..].TrimEnd('=');
            texts.Add((suffix, Encoding.UTF8.GetBytes(suffix)));
            texts.Add(($"{suffix} as .NET text", Encoding.Unicode.GetBytes(suffix)));
            texts.Add(($"{suffix} as base64", Encoding.UTF8.GetBytes(header)));
            texts.Add(($"{suffix} as base64 in .NET text", Encoding.Unicode.GetBytes(header)));
        }

        var found = ProcessMemory.Find(_server.Id, [hash, .. texts.Select(text => text.Text)]);
        Assert.Contains(hash, found);
        return [.. texts.Where(text => found.Contains(text.Text)).Select(text => text.What)];
    }

    private string Track(string user, string password)
    {
        _sent.Add((user, password));
        return password;
    }

    private string Encoded(string password) =>
        Convert.ToBase64String(Encoding.UTF8.GetBytes($"root:{Track("root", password)}"));

    private Task<int> LoginAsync(string target, string user, string password) =>
        SendAsync(BasicAuth.Request("GET", target, $"{user}:{Track(user, password)}"));

    private Task<int> SendHeadAsync(string headers) => SendAsync(
        new RawRequest("GET", Encoding.ASCII.GetBytes($"GET /v2/keys/ HTTP/1.1\r\nHost: a\r\n{headers}\r\n")));

    private Task<int> PutAsync(
        string user, string password, string login = $"root:{Root}", string before = "", string after = "", string method = "PUT") =>
        SendAsync(BasicAuth.Request(method, Users + user, login, Body(user, password, before, after)));

    private static string Body(string user, string password, string before = "", string after = "") =>
        $$"""{"user":"{{user}}",{{before}}"password":"{{password}}"{{after}}}""";

    private async Task<int> SendAsync(RawRequest request)
    {
        using var connection = await _server.ConnectAsync();
        return (await connection.ExchangeAsync(request)).Status;
    }

    private async Task SendTruncatedAsync(byte[] request, int missingBytes)
    {
        using var connection = await _server.ConnectAsync();
        await connection.SendAsync(request.AsMemory(0, request.Length / 2));
        await connection.SendAsync(request.AsMemory(request.Length / 2, request.Length - (request.Length / 2) - missingBytes));
    }
}
