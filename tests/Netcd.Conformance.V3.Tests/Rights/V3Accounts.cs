using Netcd.TestKit.Clusters;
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
        await server.AddUserAsync("alice", "wonder", role: "app");
        await server.CallAsync("auth/role/grant", """{"name":"app","perm":{"permType":"READWRITE","key":"YQ=="}}""");
        await server.EnableRootAsync("v3-secret");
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
