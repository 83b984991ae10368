using System.Text;
using System.Text.Json;
using Netcd.LoadTest.Grpc;

namespace Netcd.LoadTest.Servers;

/// <summary>Sets up v3 authentication on a server, with a user who has 1,000 permissions.</summary>
internal static class V3AuthSetup
{
    public const string User = "user";

    private const string Password = "password";
    private const int PermissionCount = 1000;

    /// <summary>Starts a warmed-up server and enables authentication.</summary>
    /// <returns>The server, and a token of <see cref="User"/>.</returns>
    public static (BenchServer Server, string Token) Start(BenchTarget target)
    {
        var server = target.V3.StartPrepared();
        using var http = new HttpClient { BaseAddress = new Uri($"http://{server.Endpoint}/v3/auth/") };
        foreach (var name in (string[])["root", User])
        {
            Post("role/add", $$"""{"name":"{{name}}"}""");
            Post("user/add", $$"""{"name":"{{name}}","password":"{{Password}}"}""");
            Post("user/grant", $$"""{"user":"{{name}}","role":"{{name}}"}""");
        }

        // Disjoint prefixes on both sides of the one that the workloads use.
        var others = Enumerable.Range(start: 1, PermissionCount - 1).Select(static i => $"{(char)('a' + (i % 3))}{i}");
        foreach (var prefix in others.Append(BenchTarget.Prefix))
        {
            var range = $$"""{"permType":"READWRITE","key":"{{Base64($"{prefix}/")}}","range_end":"{{Base64($"{prefix}0")}}"}""";
            Post("role/grant", $$"""{"name":"{{User}}","perm":{{range}}}""");
        }

        Post("enable", "{}");
        using var login = JsonDocument.Parse(Post("authenticate", $$"""{"name":"{{User}}","password":"{{Password}}"}"""));
        return (server, login.RootElement.GetProperty("token").ToString());

        string Post(string path, string json)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = new StringContent(json) };
            using var response = http.Send(request).EnsureSuccessStatusCode();
            using var body = new StreamReader(response.Content.ReadAsStream());
            return body.ReadToEnd();
        }
    }

    public static GrpcCallTemplate Login() => V3CallTemplates.Authenticate(User, Encoding.ASCII.GetBytes(Password));

    private static string Base64(string text) => Convert.ToBase64String(Encoding.ASCII.GetBytes(text));
}
