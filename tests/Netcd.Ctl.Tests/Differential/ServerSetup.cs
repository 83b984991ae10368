using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Differential;

/// <summary>The server setup for the calls of a file. Ports are fixed, so every run gets the same IDs.</summary>
/// <param name="Servers">The options of each server, keyed by the placeholder for its URL.</param>
internal sealed record ServerSetup(IReadOnlyDictionary<string, ServerOptions> Servers)
{
    /// <summary>The server to kill before the first call, or null.</summary>
    public string? Down { get; init; }

    /// <summary>The servers that always run etcd, because netcd refuses to start with their options.</summary>
    public IReadOnlyList<string> EtcdOnly { get; init; } = [];

    /// <summary>The flags for a call that specifies no endpoint.</summary>
    public IReadOnlyList<string> Flags { get; init; } = ["--endpoints", "{url}"];

    /// <summary>Additional placeholders and their values.</summary>
    public IReadOnlyDictionary<string, string> Placeholders { get; init; } = new Dictionary<string, string>();

    /// <summary>Returns the setup with the name that a call file gives.</summary>
    public static ServerSetup FromName(string name, CertificateFolder certificates) => name switch
    {
        "" => new ServerSetup(new Dictionary<string, ServerOptions> { ["url"] = Alone() }),
        "TLS" => Tls(certificates),
        "one of three members is down" => OneOfThreeIsDown(),
        _ => throw new ArgumentException($"There is no stage {name}.", nameof(name)),
    };

    private static ServerOptions Member(string name) => new() { Name = name, DataDir = "", HeartbeatMs = 100, ElectionMs = 1000 };

    private static ServerOptions Alone()
    {
        var options = new ServerOptions { DataDir = "" };
        return options with { InitialCluster = $"{options.Name}={options.PeerUrl}" };
    }

    private static ServerSetup OneOfThreeIsDown() =>
        new(new Dictionary<string, ServerOptions> { ["url"] = Member("n1"), ["url2"] = Member("n2"), ["down"] = Member("n3") })
        {
            Down = "down",
            Flags = ["--endpoints", "{down},{url}"],
        };

    /// <summary>One server with a valid certificate, one that requires client certificates, and two with invalid certificates.</summary>
    private static ServerSetup Tls(CertificateFolder certificates)
    {
        var authority = certificates.Authority;
        var expired = authority.Issue("expired", new CertificateSpec
        {
            NotBefore = DateTimeOffset.UtcNow.AddDays(-20),
            NotAfter = DateTimeOffset.UtcNow.AddDays(-10),
        });
        var foreign = authority.Issue("foreign", new CertificateSpec { Hosts = ["elsewhere.example"] });
        var forged = certificates.UntrustedAuthority.Issue("forged");
        using var intermediate = new TestAuthority("between", certificates.Path, parent: authority);
        var indirect = intermediate.Issue("indirect");
        File.AppendAllText(indirect.CertFile, intermediate.Pem);
        return new ServerSetup(new Dictionary<string, ServerOptions>
        {
            ["url"] = Secure(certificates.Good),
            ["strict"] = Secure(certificates.Good, "--client-cert-auth", "--trusted-ca-file", authority.File),
            ["expired"] = Secure(expired),
            ["foreign"] = Secure(foreign),
        })
        {
            EtcdOnly = ["expired"],
            Flags = ["--endpoints", "{url}", "--ca-file", "{ca}"],
            Placeholders = new Dictionary<string, string>
            {
                ["ca"] = authority.File,
                ["stranger"] = certificates.UntrustedAuthority.File,
                ["cert"] = certificates.Good.CertFile,
                ["key"] = certificates.Good.KeyFile,
                ["indirect-cert"] = indirect.CertFile,
                ["indirect-key"] = indirect.KeyFile,
                ["expired-cert"] = expired.CertFile,
                ["expired-key"] = expired.KeyFile,
                ["forged-cert"] = forged.CertFile,
                ["forged-key"] = forged.KeyFile,
            },
        };
    }

    /// <summary>The server also listens without TLS, for the readiness check.</summary>
    private static ServerOptions Secure(IssuedCertificate certificate, params string[] flags)
    {
        var options = Alone() with
        {
            SecureClientPort = FreePorts.Take(),
            Extra = ["--cert-file", certificate.CertFile, "--key-file", certificate.KeyFile, .. flags],
        };
        return options with { AdvertisedClientUrl = options.SecureClientUrl };
    }
}
