using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.GoText;

namespace Netcd.Ctl.Tools.Trial;

/// <summary>The learner's peer or client URL, and the files of its TLS. The paths are absolute, or empty without TLS.</summary>
/// <param name="Kind"><c>peer</c> or <c>server</c>, as the flags of its files begin.</param>
/// <param name="Url">The URL as it was typed, because a cluster compares peer URLs as text.</param>
internal sealed record LearnerPort(string Kind, string Url)
{
    private const string ServerAuthOid = "1.3.6.1.5.5.7.3.1";

    public string CertFile { get; private init; } = "";

    public string KeyFile { get; private init; } = "";

    public string CaFile { get; private init; } = "";

    public Uri Parsed => new(Url);

    public bool HasTls => Parsed.Scheme == "https";

    /// <summary>A member listens on no name but localhost.</summary>
    public string ListenUrl => Parsed is { HostNameType: UriHostNameType.Dns, IsLoopback: false } url
        ? $"{url.Scheme}://0.0.0.0:{url.Port}"
        : Url;

    private string UrlFlag => Kind == "peer" ? "--peer-url" : "--client-url";

    /// <summary>Reads the flags. A file that has no flag of its own is that of this command.</summary>
    public static LearnerPort Of(Invocation call, string kind, string url)
    {
        var port = new LearnerPort(kind, url);
        if (GoUrl.ValidateMemberUrl(url) is { Length: > 0 } || !Uri.TryCreate(url, UriKind.Absolute, out var parsed)
            || parsed is not { Scheme: "http" or "https", Port: > 0, Host: not ("0.0.0.0" or "[::]") })
        {
            throw TrialCommands.Error($"{port.UrlFlag} {url} is not one URL with this machine's address, such as https://10.0.0.4:2480");
        }

        var (ca, certificate, key) = CertificateFlags.FilesOf(call);
        return !port.HasTls ? port : port with
        {
            CertFile = PathOf($"{kind}-cert-file", certificate),
            KeyFile = PathOf($"{kind}-key-file", key),
            CaFile = PathOf("peer-ca-file", ca, hasFlag: kind == "peer"),
        };

        string PathOf(string flag, string fallback, bool hasFlag = true) =>
            (hasFlag && call.Flags.Text(flag) is { Length: > 0 } given ? given : fallback) is { Length: > 0 } path
                ? Path.GetFullPath(path)
                : "";
    }

    /// <summary>Returns the address from which this machine reaches a URL. Connecting a UDP socket sends nothing.</summary>
    public static async Task<string> FindOwnHostAsync(Uri other)
    {
        try
        {
            var address = (await Dns.GetHostAddressesAsync(other.IdnHost)).MinBy(static one => one.AddressFamily)!; // Or it has thrown.
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            await socket.ConnectAsync(address, other.Port);
            var own = ((IPEndPoint)socket.LocalEndPoint!).Address; // It is connected.
            return own.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{own}]" : $"{own}";
        }
        catch (SocketException problem)
        {
            throw TrialCommands.Refusal($"this machine has no route to the peer URL {other.OriginalString}: {problem.Message}");
        }
    }

    /// <summary>Returns options for requests with this port's certificate, which must be fit to serve its URL.</summary>
    public NetcdClientOptions Load(NetcdClientOptions options)
    {
        if (!HasTls)
        {
            return options;
        }

        var remedy = $"Give --{Kind}-cert-file and --{Kind}-key-file with a server certificate for {Parsed.Host}";
        options = CertFile.Length > 0
            ? CertificateFlags.Load(options, CaFile, CertFile, KeyFile)
            : throw TrialCommands.Error($"the learner needs a certificate for {Url}. {remedy}");
        var certificate = options.Certificate!; // Just loaded.
        var servesTls = certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .All(static usages => usages.EnhancedKeyUsages[ServerAuthOid] is not null);
        return servesTls && certificate.MatchesHostname(Parsed.IdnHost, allowCommonName: false)
            ? options
            : throw TrialCommands.Error($"the learner cannot serve {Url} with {CertFile}. {remedy}");
    }

    /// <summary>Checks that the address is this machine's, and that the port is free.</summary>
    public void CheckFree()
    {
        var listen = new Uri(ListenUrl);
        try
        {
            using var listener = new TcpListener(IPAddress.TryParse(listen.IdnHost, out var own) ? own : IPAddress.Loopback, listen.Port);
            listener.Start();
        }
        catch (SocketException problem)
        {
            throw TrialCommands.Error(
                $"this machine cannot listen at {Url}: {problem.Message}. Run this command where the learner will run, "
                + $"or give another {UrlFlag}");
        }
    }
}
