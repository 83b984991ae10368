using System.Text.RegularExpressions;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Rights;

/// <summary>Tests gRPC over TLS with client certificates, and its audit log entries.</summary>
public sealed partial class CertificateTests : IDisposable
{
    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task A_certificate_identifies_its_user_and_the_audit_log_records_denied_users()
    {
        using var server = await StartAsync();
        using var root = CreateChannel(server, "root");
        using var alice = CreateChannel(server, "alice");

        await new KV.KVClient(alice).PutAsync(
            new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFromUtf8("secret") });
        await DefragmentAsync(root, []);
        await Assert.ThrowsAsync<RpcException>(() => DefragmentAsync(alice, []));
        await Assert.ThrowsAsync<RpcException>(
            () => DefragmentAsync(alice, [new("authorization", $"Basic {Convert.ToBase64String("root:a"u8)}")]));
        await Assert.ThrowsAsync<RpcException>(
            async () => await new Auth.AuthClient(alice).AuthenticateAsync(new AuthenticateRequest { Name = "bob", Password = "secret" }));
        await server.StopAsync();

        const string Path = "\"method\":\"POST\",\"path\":\"/etcdserverpb";
        Assert.Equal(
            [
                $$"""{"commonName":"alice",{{Path}}.KV/Put","keys":["k"],"status":200}""",
                $$"""{"commonName":"root","user":"root",{{Path}}.Maintenance/Defragment","status":200}""",
                $$"""{"commonName":"alice","user":"alice",{{Path}}.Maintenance/Defragment","status":403,"grpcCode":7}""",
                $$"""{"commonName":"alice","refusedUser":"root",{{Path}}.Maintenance/Defragment","status":400,"grpcCode":3}""",
                $$"""{"commonName":"alice","refusedUser":"bob",{{Path}}.Auth/Authenticate","status":400,"grpcCode":3}""",
            ],
            (await File.ReadAllLinesAsync(_tls.Child("audit")))
                .Where(static line => line.Contains(Path, StringComparison.Ordinal)).Select(
                    static line => TimeAndRemote().Replace(line, "")));
    }

    [Fact]
    public async Task The_audit_log_names_changed_users_and_roles_but_no_password_or_token()
    {
        using var server = await StartAsync();
        using var root = CreateChannel(server, "root");
        var auth = new Auth.AuthClient(root);

        await auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = "first secret" });
        await auth.UserChangePasswordAsync(new AuthUserChangePasswordRequest { Name = "root", Password = "second secret" });
        await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await auth.AuthEnableAsync(new AuthEnableRequest());
        var token = (await auth.AuthenticateAsync(new AuthenticateRequest { Name = "root", Password = "second secret" })).Token;
        await auth.RoleAddAsync(new AuthRoleAddRequest { Name = "app" }, [new("token", token)]);
        await server.StopAsync();

        var audit = await File.ReadAllTextAsync(_tls.Child("audit"));
        Assert.Contains("Auth/UserChangePassword\",\"targetUser\":\"root\"", audit, StringComparison.Ordinal);
        Assert.Contains("Auth/RoleAdd\",\"targetRole\":\"app\"", audit, StringComparison.Ordinal);
        Assert.All(
            ["secret", "$2a$", token.Split('.')[0]], secret => Assert.DoesNotContain(secret, audit + server.Log, StringComparison.Ordinal));
    }

    private async Task<ServerProcess> StartAsync()
    {
        var server = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(CertificateTests).Assembly), new ServerOptions
        {
            DataDir = _tls.Child("data"),
            SecureClientPort = FreePorts.Take(),
            Extra =
            [
                "--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile, "--trusted-ca-file", _tls.Authority.File,
                "--client-cert-auth", "--audit-log", _tls.Child("audit"),
            ],
        });
        using var http = new HttpClient();
        foreach (var (path, json) in ((string, string)[])
            [("users/root", """{"user":"root","password":"p"}"""), ("users/alice", """{"user":"alice","password":"a"}"""), ("enable", "")])
        {
            using var content = new StringContent(json);
            using var response = await http.PutAsync(new Uri($"{server.Options.ClientUrl}/v2/auth/{path}"), content);
        }

        return server;
    }

    private GrpcChannel CreateChannel(ServerProcess server, string name) =>
        GrpcChannel.ForAddress(server.Options.SecureClientUrl, new GrpcChannelOptions
        {
            HttpHandler = new SocketsHttpHandler
            {
                UseProxy = false,
                SslOptions = _tls.Authority.ClientOptions(_tls.Authority.Issue(name)),
            },
            DisposeHttpClient = true,
        });

    private static async Task DefragmentAsync(GrpcChannel channel, Metadata headers) =>
        await new Maintenance.MaintenanceClient(channel).DefragmentAsync(new DefragmentRequest(), headers);

    [GeneratedRegex("\"time\":\"[^\"]+\",\"remote\":\"127.0.0.1:[0-9]+\",")]
    private static partial Regex TimeAndRemote();
}
