using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using static Netcd.Conformance.V3.Tests.Rights.V3Accounts;

namespace Netcd.Conformance.V3.Tests.Rights;

/// <summary>Tests JSON Web Tokens against etcd 3.5 with the same keys.</summary>
public sealed class JwtTests : IDisposable
{
    private const string Invalid = "16 etcdserver: invalid auth token";
    private const string KeyA = """{"key":"YQ=="}""";

    private static readonly ServerProgram Program = ServerProgram.Netcd(typeof(JwtTests).Assembly);
    private static readonly RSA Rsa = RSA.Create(2048);

    private readonly TemporaryDirectory _directory = new();
    private readonly List<ServerProcess> _servers = [];

    /// <summary>One algorithm of each family and each hash, or all of them in a long run.</summary>
    public static TheoryData<string> Algorithms => Environment.GetEnvironmentVariable("NETCD_LONG") == "1"
        ? [.. from family in "RPEH" from bits in (int[])[256, 384, 512] select $"{family}S{bits}"]
        : ["RS256", "PS384", "ES512", "HS256"];

    public void Dispose()
    {
        _servers.ForEach(static server => server.Dispose());
        _directory.Dispose();
    }

    [Theory]
    [MemberData(nameof(Algorithms))]
    public async Task Each_server_accepts_the_tokens_of_the_other_until_the_auth_revision_changes(string algorithm)
    {
        var servers = await StartBothAsync($"sign-method={algorithm},priv-key={WriteKey(algorithm)},ttl=1h");
        var before = DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeSeconds();
        string[] tokens = [await servers[0].LogInAsync(Alice), await servers[1].LogInAsync(Alice)];
        Assert.Equal(tokens[1].Split('.')[0], tokens[0].Split('.')[0]);
        var claims = tokens.Select(static token => JsonNode.Parse(Base64Url.DecodeFromChars(token.Split('.')[1]))!.AsObject()).ToArray();
        Assert.InRange((long)claims[0]["exp"]!, before - 60, (long)claims[1]["exp"]! + 60);
        Assert.All(claims, static one => one.Remove("exp"));
        Assert.Equal(1, claims.Count(static one => one.Remove("netcdPasswordDigest")));
        Assert.Equal(claims[1].ToJsonString(), claims[0].ToJsonString());

        var root = await servers[1].LogInAsync(Root);
        foreach (var token in tokens)
        {
            await AssertBothAsync(servers, "kv/put", token, KeyA, "OK");
            await AssertBothAsync(servers, "kv/put", token, """{"key":"Yg=="}""", "7 etcdserver: permission denied");
            await AssertBothAsync(servers, "kv/range", $"{token[..^8]}AAAAAAAA", KeyA, Invalid);
        }

        await AssertBothAsync(servers, "auth/role/add", root, """{"name":"new"}""", "OK");
        await AssertBothAsync(servers, "auth/user/list", root, "{}", "OK");
        foreach (var path in (string[])["kv/put", "kv/range"])
        {
            await AssertBothAsync(servers, path, tokens[0], KeyA, "3 etcdserver: revision of auth store is old");
        }

        await AssertBothAsync(servers, "kv/put", await servers[0].LogInAsync(Alice), KeyA, "OK");
        Assert.Equal(404, (await servers[0].RequestAsync("DELETE", "/v2/members/1", $"Bearer {root}")).Status);
        Assert.Equal(401, (await servers[0].RequestAsync("DELETE", "/v2/members/1", tokens[0])).Status);

        await AssertBothAsync(servers, "auth/user/delete", root, """{"name":"alice"}""", "OK");
        foreach (var path in (string[])["lease/grant", "cluster/member/list", "maintenance/status"])
        {
            Assert.Equal((path, 403), (path, (await servers[0].RequestAsync("POST", $"/v3/{path}", tokens[0], "{}")).Status));
        }
    }

    [Fact]
    public async Task A_public_key_verifies_tokens_of_its_own_algorithm_and_issues_none()
    {
        var publicKey = Rsa.ExportSubjectPublicKeyInfoPem();
        await File.WriteAllTextAsync(_directory.Child("public"), publicKey);
        var servers = await StartBothAsync($"sign-method=RS256,pub-key={_directory.Child("public")}");
        await AssertBothAsync(
            servers, "auth/authenticate", token: "", """{"name":"alice","password":"wonder"}""",
            "2 auth: token signing attempted with verify-only key");

        const string Valid = """{"username":"alice","revision":8}"""; // The auth revision after the setup.
        foreach (var (token, expected) in ((string, string)[])
        [
            (Sign("RS256", Valid), "OK"),
            (Sign("RS256", """{"username":"alice","revision":8,"nbf":1,"exp":9e9}"""), "OK"),
            (Sign("RS256", """{"username":"alice","revision":8,"exp":1}"""), Invalid),
            (Sign("RS256", """{"username":"alice","revision":8,"exp":"never"}"""), Invalid),
            (Sign("RS256", """{"username":"alice","revision":8,"nbf":9e9}"""), Invalid),
            (Sign("RS256", """{"username":"alice","revision":8,"iat":1}"""), "OK"),
            (Sign("RS256", """{"username":"alice","revision":8,"iat":9e9}"""), Invalid),
            (Sign("RS256", """{"username":"alice","revision":0}"""), "3 etcdserver: user name is empty"),
            (Sign("RS256", """{"username":"nobody","revision":8}"""), "7 etcdserver: permission denied"),
            (Sign("RS256", """{"username":"alice"}"""), Invalid),
            (Sign("RS256", """{"username":1,"revision":8}"""), Invalid),
            (Sign("RS256", "[]"), Invalid),
            (Sign("RS512", Valid), Invalid),
            (Sign("none", Valid, static _ => []), Invalid),
            (Sign("HS256", Valid, data => HMACSHA256.HashData(Encoding.ASCII.GetBytes(publicKey), data)), Invalid),
            ("a.b.c", Invalid), ("..", Invalid), ("!.!.!", Invalid), ($"{Sign("RS256", Valid)}.", Invalid),
        ])
        {
            await AssertBothAsync(servers, "kv/range", token, KeyA, expected);
            await AssertBothAsync(servers, "kv/put", token, KeyA, expected); // From the cache.
        }

        _servers.Remove(servers[0]);
        using var grpc = new V3Server(servers[0]);
        Assert.StartsWith("{", await grpc.CallAsync(new LeaseLeasesRequest(), ("token", Sign("RS256", Valid))), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_v2_user_gets_no_JWT_and_a_JWT_is_no_v2_user()
    {
        var server = await StartAsync(Program, $"sign-method=RS256,priv-key={WriteKey("RS256")}");
        var jwt = await server.LogInAsync(Root);
        Assert.Equal(200, (await server.RequestAsync("POST", "/v3/auth/disable", jwt, "{}")).Status);
        await server.RequestAsync("PUT", "/v2/auth/users/root", credentials: "", """{"user":"root","password":"v2"}""");
        Assert.Equal(200, (await server.RequestAsync("PUT", "/v2/auth/enable", credentials: "")).Status);

        var token = await server.LogInAsync("root:v2");
        Assert.Matches("^[a-zA-Z]{16}[.][0-9]+$", token);
        await AssertBothAsync([server], "auth/enable", jwt, "{}", Invalid);
        await AssertBothAsync([server], "auth/enable", token, "{}", "OK");
        await AssertBothAsync([server], "auth/user/list", token, "{}", Invalid);

        await server.StopAsync();
        var stored = Encoding.Latin1.GetString(await File.ReadAllBytesAsync(Path.Combine(server.Options.DataDir, "member", "snap", "db")));
        Assert.Contains("$2a$04$", stored, StringComparison.Ordinal); // --bcrypt-cost
    }

    [Fact]
    public async Task A_wrong_key_file_stops_the_start_before_anything_is_written()
    {
        using var server = ServerProcess.Launch(Program, new ServerOptions
        {
            DataDir = _directory.Child("data"),
            Extra = ["--auth-token", $"jwt,sign-method=ES256,priv-key={WriteKey("RS256")}"],
        });

        Assert.Equal(1, await server.WaitForExitAsync());
        Assert.Contains("give an ECDSA key on P-256", server.Log, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(server.Options.DataDir, "member")));
    }

    private static string Sign(string algorithm, string claims, Func<byte[], byte[]>? sign = null)
    {
        var header = Encoding.ASCII.GetBytes($$"""{"alg":"{{algorithm}}"}""");
        var signed = $"{Base64Url.EncodeToString(header)}.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(claims))}";
        sign ??= static data => Rsa.SignData(data, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{signed}.{Base64Url.EncodeToString(sign(Encoding.ASCII.GetBytes(signed)))}";
    }

    private static async Task AssertBothAsync(ServerProcess[] servers, string path, string token, string json, string expected)
    {
        foreach (var server in servers)
        {
            var response = await server.RequestAsync("POST", $"/v3/{path}", token, json);
            var body = JsonNode.Parse(response.Body)!;
            var actual = response.Status == 200 ? "OK" : $"{body["code"]} {body["message"]}";
            Assert.True(expected == actual, $"{server.Program.Name}, {path} with {token}: {actual}, and not {expected}");
        }
    }

    private string WriteKey(string algorithm)
    {
        var curve = $"nistP{algorithm[2..].Replace("512", "521", StringComparison.Ordinal)}";
        using var ec = ECDsa.Create(ECCurve.CreateFromFriendlyName(curve));
        var file = _directory.Child("key");
        File.WriteAllText(file, algorithm[0] switch
        {
            'H' => $"{RandomNumberGenerator.GetHexString(64)}\n",
            'E' => ec.ExportECPrivateKeyPem(),
            _ => Rsa.ExportRSAPrivateKeyPem(),
        });
        return file;
    }

    private async Task<ServerProcess[]> StartBothAsync(string options) =>
        [await StartAsync(Program, options), await StartAsync(ServerProgram.Etcd35, options)];

    private async Task<ServerProcess> StartAsync(ServerProgram program, string options)
    {
        var server = await ServerProcess.StartAsync(program, new ServerOptions
        {
            DataDir = _directory.Child(program.Name),
            Extra = ["--auth-token", $"jwt,{options}", "--bcrypt-cost", "4"],
        });
        _servers.Add(server);
        await server.EnableV3AuthAsync();
        return server;
    }
}
