using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Rights;

/// <summary>Tests the name in a client certificate as a v3 user, against etcd 3.5.</summary>
public sealed class CertificateIdentityTests : IDisposable
{
    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_common_name_is_the_user_unless_there_is_a_token(bool isEtcd)
    {
        using var authority = _tls.NewAuthority("root"); // Unlike in the v2 API, a client never acts as its CA.
        var own = authority.Issue("server");
        var program = isEtcd ? ServerProgram.Etcd35 : ServerProgram.Netcd(typeof(CertificateIdentityTests).Assembly);
        using var server = await ServerProcess.StartAsync(program, new ServerOptions
        {
            DataDir = _tls.Child("data"),
            SecureClientPort = FreePorts.Take(),
            Extra =
            [
                "--cert-file", own.CertFile, "--key-file", own.KeyFile, "--trusted-ca-file", authority.File, "--client-cert-auth",
                "--bcrypt-cost=4",
            ],
        });
        await server.EnableV3AuthAsync();
        var token = await server.LogInAsync(V3Accounts.Alice);

        // The status codes of a put of a, a put of b, the user list, and over JSON a put of a.
        foreach (var (subject, credentials, grpcCodes, jsonCode) in ((string, string, string, int)[])
        [
            ("CN=root, O=client", "", "0 0 0", 0), ("CN=alice", "", "0 7 7", 0), ("CN=nobody", "", "7 7 9", 7),
            ("O=nameless", "", "7 7 3", 3), ("CN=root, O=client", token, "0 7 7", 0), ("CN=root, O=client", "nonsense", "16 16 16", 16),
        ])
        {
            var certificate = authority.Issue("client", new CertificateSpec { Subject = subject });
            using var handler = new SocketsHttpHandler { UseProxy = false, SslOptions = authority.ClientOptions(certificate) };
            using var channel = GrpcChannel.ForAddress(server.Options.SecureClientUrl, new GrpcChannelOptions { HttpHandler = handler });
            Metadata headers = credentials.Length > 0 ? [new("token", credentials)] : [];
            var keys = new KV.KVClient(channel);
            int[] codes =
            [
                await CodeOfAsync(keys.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("a") }, headers)),
                await CodeOfAsync(keys.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("b") }, headers)),
                await CodeOfAsync(new Auth.AuthClient(channel).UserListAsync(new AuthUserListRequest(), headers)),
            ];
            Assert.Equal((subject, credentials, grpcCodes), (subject, credentials, string.Join(' ', codes)));

            // The certificate of a proxy proves no user. etcd knows only the mark of a grpc-gateway.
            foreach (var mark in (string[])(isEtcd ? ["grpcgateway-accept"] : ["grpcgateway-accept", "x-forwarded-for", "via"]))
            {
                var relayed = keys.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("a") }, [.. headers, new(mark, "proxy")]);
                Assert.Equal((subject, mark, credentials.Length > 0 ? codes[0] : 3), (subject, mark, await CodeOfAsync(relayed)));
            }

            using var client = await TestKit.RawHttp.RawConnection.OpenAsync(
                server.Options.Address, server.Options.SecureClientPort!.Value, authority.ClientOptions(certificate));
            var json = await client.ExchangeAsync(V3Accounts.Request("POST", "/v3/kv/put", credentials, """{"key":"YQ=="}"""));
            if (isEtcd && subject.StartsWith("CN=", StringComparison.Ordinal))
            {
                Assert.Contains("CommonName of client sending a request against gateway", json.Body, StringComparison.Ordinal);
            }
            else if (isEtcd)
            {
                Assert.Contains((int?)JsonNode.Parse(json.Body)!["code"], (int?[])[jsonCode, 7]); // Now and then etcd denies it with 7.
            }
            else
            {
                Assert.Equal((subject, jsonCode), (subject, (int?)JsonNode.Parse(json.Body)!["code"] ?? 0));
            }
        }
    }

    private static async Task<int> CodeOfAsync<TResponse>(AsyncUnaryCall<TResponse> call)
    {
        try
        {
            await call;
            return 0;
        }
        catch (RpcException error)
        {
            return (int)error.StatusCode;
        }
    }
}
