using System.Text.RegularExpressions;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.Rights;

/// <summary>Tests gRPC over TLS with client certificates, and its audit log entries.</summary>
[Trait("Takes", "Long")]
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
