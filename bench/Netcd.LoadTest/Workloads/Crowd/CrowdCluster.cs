using System.Net;
using Netcd.LoadTest.Servers;
using static Netcd.LoadTest.Grpc.ProtoField;

namespace Netcd.LoadTest.Workloads.Crowd;

/// <summary>Three members that know each other by name, with mutual TLS. A client's certificate names its user.</summary>
internal sealed class CrowdCluster : IDisposable
{
    private const int UserCount = 100;

    public CrowdCluster(BenchTarget target)
    {
        Servers = target.Create(
            static shape => shape with
            {
                HasUsers = false,
                Configure = static member => member with { AdvertisedPeerUrl = $"https://{member.Name}.crowd.test:{member.PeerPort}" },
            },
            memberCount: 3);
        foreach (var file in Servers.Members.Select(static member => member.Member.Options.SettingsFile!))
        {
            // netcdctl expects that members with names get their folders installed.
            File.WriteAllText(
                file, File.ReadAllText(file).Replace("/etc/netcd/", $"{Certificates.Folder}/members/", StringComparison.Ordinal));
        }

        Servers.Launch();
        Servers.WaitUntilReady();
        Endpoints = [.. Servers.Members.Select(static member => member.Endpoint)];
        Root = NewContext("root");
        Users = [.. Enumerable.Range(start: 0, Math.Min(UserCount, target.Options.Clients)).Select(number => NewContext($"user{number}"))];
    }

    public ServerCluster Servers { get; }

    public IReadOnlyList<IPEndPoint> Endpoints { get; }

    /// <summary>OpenSSL's context with the certificate of root.</summary>
    public nint Root { get; }

    public IReadOnlyList<nint> Users { get; }

    private ClusterCertificates Certificates => Servers.Processes.Certificates!;

    /// <summary>Adds the users, who may read all under <c>crowd/</c>, and turns authentication on.</summary>
    public static void EnableAuth(QuietWriters root)
    {
        root.Call("Auth/RoleAdd", Text(field: 1, "root"));
        root.Call("Auth/RoleAdd", Text(field: 1, "crowd"));
        root.Call("Auth/RoleGrantPermission", [.. Text(1, "crowd"), .. Bytes(2, [.. Text(2, "crowd/"), .. Text(3, "crowd0")])]);
        foreach (var user in Enumerable.Range(start: 0, UserCount).Select(static number => $"user{number}").Append("root"))
        {
            root.Call("Auth/UserAdd", [.. Text(field: 1, user), .. Bytes(field: 3, Number(1, 1))]); // No password.
            root.Call("Auth/UserGrantRole", [.. Text(field: 1, user), .. Text(field: 2, user == "root" ? user : "crowd")]);
        }

        root.Call("Auth/AuthEnable", []);
    }

    public void Dispose() => Servers.Dispose();

    private nint NewContext(string user) => NewContext(Certificates, user);

    /// <summary>The clients do not verify the members, which saves them CPU.</summary>
    public static nint NewContext(ClusterCertificates certificates, string user)
    {
        const int Pem = 1, SetMode = 33, MovingWriteBuffer = 2, SetReadAhead = 41, SetGroups = 92;
        var (files, context) = (certificates.FilesOf(user), Native.NewContext(Native.ClientMethod()));
        _ = Native.Configure(context, SetMode, MovingWriteBuffer, pointer: 0);
        _ = Native.Configure(context, SetReadAhead, value: 1, pointer: 0);
        return Native.UseCertificate(context, files.CertFile) == 1 && Native.UseKey(context, files.KeyFile, Pem) == 1
            && Native.Configure(context, SetGroups, value: 0, "X25519:P-256:P-384:P-521") == 1 // Go's order.
            && Native.OfferProtocols(context, "\u0002h2"u8, protocolsBytes: 3) == 0
            ? context
            : throw new InvalidOperationException($"OpenSSL does not take {files.CertFile}.");
    }
}
