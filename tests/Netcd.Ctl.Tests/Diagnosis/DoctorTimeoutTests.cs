using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.Ctl.Tools.Diagnosis;
using Netcd.Ctl.Tools.Findings;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Ctl.Tests.Diagnosis;

/// <summary>Tests that <c>doctor</c> names the step at which its own timeout fired. Only that step has a short one.</summary>
public sealed class DoctorTimeoutTests
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongTimeout = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    public async Task An_unreachable_host_is_a_fault(string scheme)
    {
        using var lost = await BlackHoleHost.StartAsync();
        var url = new Uri($"{scheme}://{new Uri(lost.Url).Authority}");
        var options = OptionsFor(url) with { ConnectTimeout = ShortTimeout };

        await AssertAdviceAsync("The host is unreachable", options, SeedEndpoint.ProbeAsync(options, url));
    }

    [Fact]
    public async Task A_slow_handshake_is_no_unreachable_host()
    {
        using var silent = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        silent.Start();
        var url = new Uri($"https://{silent.LocalEndpoint}");
        var options = OptionsFor(url);

        await AssertAdviceAsync(
            "The connection is accepted, but the TLS handshake does not end in time", options,
            SeedEndpoint.ProbeAsync(options with { ConnectTimeout = ShortTimeout }, url));
    }

    [Fact]
    public async Task A_slow_response_is_no_unreachable_host()
    {
        using var listener = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        listener.Start();
        var (url, clock) = (new Uri($"http://{listener.LocalEndpoint}"), new TestClock(DateTimeOffset.UnixEpoch));
        var options = OptionsFor(url) with { Time = clock };

        var probe = SeedEndpoint.ProbeAsync(options, url);
        using var asked = await listener.AcceptSocketAsync();
        await asked.ReceiveAsync(new byte[1]);
        listener.Stop(); // Ends the search for a certificate at once.
        clock.Advance(LongTimeout);

        await AssertAdviceAsync("The connection is accepted, but no response arrives", options, probe);
    }

    [Fact]
    public async Task A_slow_response_is_no_missing_client_certificate()
    {
        using var certificates = new CertificateFolder();
        var issued = certificates.Authority.Issue("server");
        using var own = X509Certificate2.CreateFromPemFile(issued.CertFile, issued.KeyFile);
        using var authority = X509Certificate2.CreateFromPem(certificates.Authority.Pem);
        using var listener = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        listener.Start();
        var (url, clock) = (new Uri($"https://{listener.LocalEndpoint}"), new TestClock(DateTimeOffset.UnixEpoch));
        var options = OptionsFor(url) with { Authorities = [authority], Time = clock };

        var probe = SeedEndpoint.ProbeAsync(options, url);
        await using var asked = await AcceptAsync(listener, own);
        await asked.ReadExactlyAsync(new byte[1]);
        clock.Advance(LongTimeout);

        var inspected = AcceptAsync(listener, own);
        await AssertAdviceAsync("TLS works, but no response arrives in time", options, probe);
        await (await inspected).DisposeAsync();
    }

    /// <summary>The listeners expect no connection of a health check.</summary>
    private static NetcdClientOptions OptionsFor(Uri url) => new()
    {
        Endpoints = [url],
        ConnectTimeout = LongTimeout,
        RequestTimeout = LongTimeout,
        HealthCheckInterval = Timeout.InfiniteTimeSpan,
    };

    private static async Task<SslStream> AcceptAsync(TcpListener listener, X509Certificate2 certificate)
    {
        var tls = new SslStream(new NetworkStream(await listener.AcceptSocketAsync(), ownsSocket: true));
        await tls.AuthenticateAsServerAsync(certificate);
        return tls;
    }

    private static async Task AssertAdviceAsync(string expected, NetcdClientOptions options, Task probe)
    {
        var problem = await Assert.ThrowsAnyAsync<NetcdException>(() => probe);

        var (level, _, advice, _) = await EndpointDiagnosis.ExplainAsync(options, options.Endpoints[0], problem);

        Assert.Equal(FindingLevel.Fault, level);
        Assert.StartsWith(expected, advice, StringComparison.Ordinal);
    }
}
