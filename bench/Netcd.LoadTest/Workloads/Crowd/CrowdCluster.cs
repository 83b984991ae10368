using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.Crowd;

/// <summary>Three members that know each other by name, with mutual TLS. A client's certificate names its user.</summary>
internal sealed class CrowdCluster : IDisposable
{
    private const int UserCount = 100;

    private readonly string _folder;
    private readonly X509Certificate2 _authority;

    public CrowdCluster(string command, string folder)
    {
        _folder = folder;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=crowd CA", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        _authority = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText($"{folder}/ca.crt", _authority.ExportCertificatePem());
        Servers = new ServerCluster(MemberSpec.ForCluster(memberCount: 3, static name => $"https://{name}.crowd.test").Select(spec =>
        {
            var files = Issue(spec.Name, host: $"{spec.Name}.crowd.test");
            var flags = ((string[])["--", "--peer-"]).Select(side => $"{side}cert-file '{files}.crt' {side}key-file '{files}.key' "
                + $"{side}trusted-ca-file '{folder}/ca.crt' {side}client-cert-auth");
            return new BenchServer(command, $"{folder}/{spec.Name}", spec, usesTls: true, string.Join(' ', flags));
        }));
        Endpoints = [.. Servers.Members.Select(static member => member.Endpoint.Tls!)];
        Root = NewContext("root");
        Users = [.. Enumerable.Range(start: 0, UserCount).Select(number => NewContext($"user{number}"))];
    }

    public ServerCluster Servers { get; }

    public IReadOnlyList<IPEndPoint> Endpoints { get; }

    /// <summary>OpenSSL's context with the certificate of root.</summary>
    public nint Root { get; }

    public IReadOnlyList<nint> Users { get; }

    /// <summary>Adds the users, who may read all under <c>crowd/</c>, and turns authentication on.</summary>
    public static void EnableAuth(QuietWriters root)
    {
        root.Call("Auth/RoleAdd", Text(field: 1, "root"));
        root.Call("Auth/RoleAdd", Text(field: 1, "crowd"));
        root.Call("Auth/RoleGrantPermission", [.. Text(1, "crowd"), .. ProtoField.Bytes(2, [.. Text(2, "crowd/"), .. Text(3, "crowd0")])]);
        foreach (var user in Enumerable.Range(start: 0, UserCount).Select(static number => $"user{number}").Append("root"))
        {
            root.Call("Auth/UserAdd", [.. Text(field: 1, user), .. ProtoField.Bytes(field: 3, ProtoField.Number(1, 1))]); // No password.
            root.Call("Auth/UserGrantRole", [.. Text(field: 1, user), .. Text(field: 2, user == "root" ? user : "crowd")]);
        }

        root.Call("Auth/AuthEnable", []);
    }

    public void Dispose()
    {
        Servers.Dispose();
        _authority.Dispose();
    }

    private static byte[] Text(int field, string text) => ProtoField.Bytes(field, Encoding.ASCII.GetBytes(text));

    /// <summary>The crowd does not verify the members, which saves it CPU.</summary>
    private nint NewContext(string user)
    {
        const int Pem = 1, SetMode = 33, MovingWriteBuffer = 2, SetReadAhead = 41, SetGroups = 92;
        var (files, context) = (Issue(user, host: null), Native.NewContext(Native.ClientMethod()));
        _ = Native.Configure(context, SetMode, MovingWriteBuffer, pointer: 0);
        _ = Native.Configure(context, SetReadAhead, value: 1, pointer: 0);
        return Native.UseCertificate(context, $"{files}.crt") == 1 && Native.UseKey(context, $"{files}.key", Pem) == 1
            && Native.Configure(context, SetGroups, value: 0, "X25519:P-256:P-384:P-521") == 1 // Go's order.
            && Native.OfferProtocols(context, "\u0002h2"u8, protocolsBytes: 3) == 0
            ? context
            : throw new InvalidOperationException($"OpenSSL does not take {files}.crt.");
    }

    /// <summary>Writes a certificate and its key, and returns their path without the extension.</summary>
    private string Issue(string name, string? host)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        if (host is not null)
        {
            var names = new SubjectAlternativeNameBuilder();
            names.AddDnsName(host);
            request.CertificateExtensions.Add(names.Build());
        }

        using var certificate = request.Create(_authority, _authority.NotBefore, _authority.NotAfter, RandomNumberGenerator.GetBytes(8));
        File.WriteAllText($"{_folder}/{name}.crt", certificate.ExportCertificatePem());
        File.WriteAllText($"{_folder}/{name}.key", key.ExportPkcs8PrivateKeyPem());
        return $"{_folder}/{name}";
    }
}
