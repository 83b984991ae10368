using System.Text;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Servers;

/// <summary>Sets up v3 authentication on a server, with a user who has 1,000 permissions.</summary>
internal static class V3AuthSetup
{
    /// <summary>The name and password that <see cref="V3Gateway.EnableAuthAsync"/> gives.</summary>
    public const string User = "app";

    private const int PermissionCount = 1000;

    /// <summary>Starts a warmed-up server and enables authentication.</summary>
    /// <returns>The server, and a token of <see cref="User"/>.</returns>
    public static (BenchServer Server, string Token) Start(BenchTarget target)
    {
        var server = target.V3.StartPrepared();
        server.Member.EnableAuthAsync().GetAwaiter().GetResult();
        using var root = new StoreClient(server.Endpoint);
        root.UseToken(TokenOf("root"));

        // Disjoint prefixes on both sides of the one that the workloads use.
        var others = Enumerable.Range(start: 2, PermissionCount - 2).Select(static i => $"{(char)('a' + (i % 3))}{i}");
        foreach (var prefix in others.Append(BenchTarget.Prefix))
        {
            root.Call("Auth/RoleGrantPermission", Permission(User, $"{prefix}/", $"{prefix}0"));
        }

        return (server, TokenOf(User));

        string TokenOf(string user) => Encoding.ASCII.GetString(
            ProtoField.Find(server.Call("Auth/Authenticate", [.. ProtoField.Text(1, user), .. ProtoField.Text(2, user)]), field: 2).Bytes);
    }

    public static GrpcCallTemplate Login() => V3CallTemplates.Authenticate(User, Encoding.ASCII.GetBytes(User));

    /// <summary>Returns the request that lets a role read and write a range.</summary>
    public static byte[] Permission(string role, string key, string end) =>
    [
        .. ProtoField.Text(field: 1, role),
        .. ProtoField.Bytes(field: 2, [.. ProtoField.Number(field: 1, 2), .. ProtoField.Text(2, key), .. ProtoField.Text(3, end)]),
    ];
}
