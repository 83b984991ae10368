using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V3.Tests.Rights;

/// <summary>Sets up v3 users and logs in, through the JSON gateway of a netcd or an etcd.</summary>
internal static class V3Accounts
{
    public const string Root = "root:v3-secret";

    /// <summary>May read and write the key <c>a</c>.</summary>
    public const string Alice = "alice:wonder";

    public static async Task EnableV3AuthAsync(this ServerProcess server)
    {
        foreach (var (path, json) in ((string, string)[])
        [
            ("user/add", """{"name":"root","password":"v3-secret"}"""), ("role/add", """{"name":"root"}"""),
            ("user/grant", """{"user":"root","role":"root"}"""),
            ("user/add", """{"name":"alice","password":"wonder"}"""), ("role/add", """{"name":"app"}"""),
            ("role/grant", """{"name":"app","perm":{"permType":"READWRITE","key":"YQ=="}}"""),
            ("user/grant", """{"user":"alice","role":"app"}"""), ("enable", "{}"),
        ])
        {
            var response = await server.RequestAsync("POST", $"/v3/auth/{path}", credentials: "", json);
            Assert.True(response.Status == 200, $"{path}: {response.Body}");
        }
    }

    public static async Task<string> LogInAsync(this ServerProcess server, string login)
    {
        var parts = login.Split(':');
        var response = await server.RequestAsync(
            "POST", "/v3/auth/authenticate", credentials: "", $$"""{"name":"{{parts[0]}}","password":"{{parts[1]}}"}""");
        Assert.True(response.Status == 200, response.Body);
        return (string)System.Text.Json.Nodes.JsonNode.Parse(response.Body)!["token"]!;
    }

    public static Task<RawResponse> RequestAsync(
        this ServerProcess server, string method, string target, string credentials, string? body = null) =>
        server.SendAsync(Request(method, target, credentials, body));

    /// <summary>Builds a request. The credentials are <c>name:password</c>, a token, or empty.</summary>
    public static RawRequest Request(string method, string target, string credentials, string? body, params (string, string)[] extra)
    {
        List<(string Name, string Value)> headers = [.. extra, ("Content-Type", body is ['{', ..] ? "application/json" : RawRequest.Form)];
        if (credentials.Length > 0)
        {
            var isLogin = credentials.Contains(':', StringComparison.Ordinal);
            headers.Add(isLogin ? BasicAuth.Header(credentials) : ("Authorization", credentials));
        }

        return RawRequest.Create(method, target, headers, body);
    }
}
