using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Configuration;
using Netcd.Host.Ports;
using Netcd.Host.Tls;
using Netcd.Http.Tls;
using Netcd.Platform.Tls;
using Netcd.Server.Compatibility.Checking;
using Netcd.Tls;

namespace Netcd.Check;

/// <summary>Performs real handshakes with the member's own files, between two ends in this process.</summary>
internal static class HandshakeCheck
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Returns nothing for a member without TLS. The settings must be valid.</summary>
    public static async Task<CheckFinding[]> RunAsync(NetcdSettings settings, TimeProvider time) =>
    [
        .. await CheckAsync(settings.ClientTls, settings.UrlsWithClientTls, time),
        .. await CheckAsync(settings.PeerTls, settings.ListenPeerUrls, time),
    ];

    private static async Task<CheckFinding[]> CheckAsync(TlsSettings settings, IReadOnlyList<HostUrl> urls, TimeProvider time)
    {
        // A start generates what --auto-tls lacks.
        if (!urls.Any(static url => url.IsSecure) || (settings.UsesAutoTls && !File.Exists(AutoCertificate.FilesOf(settings).KeyFile)))
        {
            return [];
        }

        try
        {
            var files = new TlsFileReloader(settings, time, NullLogger.Instance);
            CheckFinding[] dates = settings.UsesAutoTls ? [] : [.. files.DateProblems.Select(CheckFinding.Stop)];
            return dates.Length > 0 ? dates : [await CheckAsync(files, time)];
        }
        catch (Exception failure) when (failure is TlsFileException or SocketException)
        {
            return [CheckFinding.Unknown($"no handshake was tried: {failure.Message}")];
        }
    }

    private static async Task<CheckFinding> CheckAsync(TlsFileReloader files, TimeProvider time)
    {
        var settings = files.Settings;
        var own = settings.NameOf(settings.UsesAutoTls ? settings.Flags.AutoTls : settings.Flags.CertFile);
        if (await HandshakeAsync(files, isMutual: false, time) is { } unusable)
        {
            return CheckFinding.Stop($"no handshake succeeds with {own}: {unusable} (check its key against {TlsFlags.CipherSuites})");
        }

        var served = $"a handshake with {own} succeeds";
        if (!settings.RequiresClientCertificate)
        {
            return CheckFinding.Ok(served);
        }

        // Peers have certificates like this member's. Clients often have another CA.
        return await HandshakeAsync(files, isMutual: true, time) is not { } refusal ? CheckFinding.Ok($"{served}, also as a client")
            : settings.IsForPeers ? CheckFinding.Unknown($"{served}, but this member would refuse a peer with its own files: {refusal}")
            : CheckFinding.Ok($"{served}; the certificates of clients were not tried");
    }

    /// <summary>Returns why it failed, or null.</summary>
    private static async Task<string?> HandshakeAsync(TlsFileReloader files, bool isMutual, TimeProvider time)
    {
        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        using var dialed = new TcpClient(AddressFamily.InterNetwork);
        await dialed.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var accepted = await listener.AcceptTcpClientAsync();

        var serverRules = files.Policy with { RequiresClientCertificate = isMutual, AllowedCommonNames = [], AllowedHostnames = [] };
        var serving = new TlsServer(new FixedSource(serverRules, files.Current), time).Begin(offersHttp2: false);
        var dialing = new PeerTls(new FixedSource(files.Policy with { SkipsVerification = true }, files.Current), time).Begin("localhost");
        using var timeout = new CancellationTokenSource(Timeout, time);
        var failures = await Task.WhenAll(
            RunAsync(serving.Options, accepted, timeout.Token), RunAsync(dialing.Options, dialed, timeout.Token));
        return serving.Validation().Error ?? failures.OfType<string>().MaxBy(static reason => reason != "EOF");
    }

    private static async Task<string?> RunAsync(TlsHandshake handshake, TcpClient socket, CancellationToken timeout)
    {
        try
        {
            await using var plaintext = await handshake.ConnectAsync(new NetworkStream(socket.Client, ownsSocket: false), timeout);
            return null;
        }
        catch (Exception failure) when (TlsFailures.IsTlsFailure(failure) || failure is OperationCanceledException)
        {
            socket.Close(); // The other end waits.
            return TlsFailures.Describe(failure);
        }
    }

    private sealed record FixedSource(TlsPolicy Policy, TlsMaterial Current) : ITlsSource;
}
