using Netcd.LoadTest.Http;

namespace Netcd.LoadTest.Servers;

/// <summary>Sets up v2 authentication on a server and defines its users.</summary>
internal static class V2AuthSetup
{
    public const string Root = "root:root-password";

    /// <summary>A user who can read and write the workloads' keys.</summary>
    public const string User = "user:user-password";

    /// <summary>A user with the same permissions, whose roles <see cref="ToggleRole"/> modifies.</summary>
    public const string ChangingUser = "changing:changing-password";

    /// <summary>Starts a warmed-up server and enables authentication.</summary>
    public static BenchServer Start(BenchTarget target)
    {
        var server = target.StartPrepared();
        Enable(server);
        return server;
    }

    public static void Enable(BenchServer server)
    {
        server.WaitFor(V2RequestTemplate.PutJson(
            "/v2/auth/roles/user", """{"role":"user","permissions":{"kv":{"read":["/bench/*"],"write":["/bench/*"]}}}"""));
        server.WaitFor(V2RequestTemplate.PutJson(
            "/v2/auth/users/user", """{"user":"user","password":"user-password","roles":["user"]}"""));
        server.WaitFor(V2RequestTemplate.PutJson(
            "/v2/auth/users/changing", """{"user":"changing","password":"changing-password","roles":["user"]}"""));
        server.WaitFor(V2RequestTemplate.PutJson("/v2/auth/roles/more", """{"role":"more"}"""));
        server.WaitFor(V2RequestTemplate.PutJson("/v2/auth/users/root", """{"user":"root","password":"root-password"}"""));
        server.WaitFor(V2RequestTemplate.PutJson("/v2/auth/enable", ""));
    }

    /// <summary>Builds a request from root that alternately grants and revokes a role of <see cref="ChangingUser"/>.</summary>
    public static byte[] ToggleRole(int number) => V2RequestTemplate.PutJsonAs(
        Root, "/v2/auth/users/changing", $$"""{"user":"changing","{{(number % 2 == 0 ? "grant" : "revoke")}}":["more"]}""");
}
