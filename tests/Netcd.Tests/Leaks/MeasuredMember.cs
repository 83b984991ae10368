using System.Diagnostics;
using System.Net.Security;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Api;
using Netcd.Api.Metrics;
using Netcd.Api.V3;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Methods;
using Netcd.Console;
using Netcd.Host;
using Netcd.Host.Ports;
using Netcd.Hosting;
using Netcd.Http.Accepting;
using Netcd.Server;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.Tests.Tls;
using Netcd.Tls;

namespace Netcd.Tests.Leaks;

/// <summary>A member in this process, with the executable's timers, both APIs and the console on one port, with and without TLS.</summary>
internal sealed class MeasuredMember : IAsyncDisposable
{
    public const string RootPassword = "Basic cm9vdDpwdw==";

    private readonly LowWakeupTimeProvider _time = new();
    private readonly TemporaryDirectory _directory = new();
    private readonly CertificateFolder _certificates = new();
    private readonly ListenPorts _ports = new(ListenSocket.Open);
    private readonly MeterReader _meters = new();
    private readonly CancellationTokenSource _stop = new();

    /// <summary>A connection that closed when idle and opened again would look like a leak of descriptors.</summary>
    private readonly HttpClient _http =
        new(new SocketsHttpHandler { UseProxy = false, PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan });

    private MemberHost _host = null!; // Set by StartAsync.
    private Task _serving = Task.CompletedTask;

    public int ClientPort { get; } = FreePorts.Take();

    public int PeerPort { get; } = FreePorts.Take();

    public Member Member => _host.Member;

    public IReadOnlyList<V3Method> Methods { get; private set; } = [];

    public long StartedCalls => Member.V3.CallCounters.Methods.Sum(static method => method.Started);

    /// <summary>The v3 calls and v2 watches that have not ended.</summary>
    public long OpenCalls =>
        Member.V3.CallCounters.Methods.Sum(static method => -method.Handled.Sum(static code => code.Count) + method.Started)
        + Member.V2Store.Statistics.Watchers;

    public long Timers => _time.TimerCount + Timer.ActiveCount;

    /// <summary>The threads that a member starts. The runtime sizes its own by the load.</summary>
    public static int Threads =>
        CountProcessEntries("task", static task => File.ReadAllText($"{task}/comm").StartsWith("netcd", StringComparison.Ordinal));

    /// <summary>The open files and sockets, but for the assemblies that the runtime loads on first use.</summary>
    public static int Descriptors =>
        CountProcessEntries("fd", static fd => Path.GetExtension(new FileInfo(fd).LinkTarget) is not (".dll" or ".pdb"));

    public static long MeasureHeapBytes()
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
        GC.Collect();
        var last = GC.GetGCMemoryInfo(GCKind.FullBlocking);
        return last.HeapSizeBytes - last.FragmentedBytes;
    }

    /// <summary>Polls each millisecond, because a test waits hundreds of times.</summary>
    public static async Task UntilAsync(Func<bool> condition, Func<string> describe)
    {
        for (var clock = Stopwatch.StartNew(); !condition(); await Task.Delay(1))
        {
            Assert.True(clock.Elapsed < Poll.Deadline, $"Gave up waiting: {describe()}");
        }
    }

    public async Task StartAsync()
    {
        var server = _certificates.Authority.Issue("server");
        var tls = TestSettings.FromFlags("--cert-file", server.CertFile, "--key-file", server.KeyFile).ClientTls;
        _ports.Open(
            PortKind.Client,
            [new HostUrl("http", "127.0.0.1", ClientPort), new HostUrl("https", "127.0.0.1", ClientPort)],
            "clients",
            new TlsFileReloader(tls, _time, NullLogger.Instance));
        _ports.Open(PortKind.Peer, [new HostUrl("http", "127.0.0.1", PeerPort)], "peers", tls: null);
        var options = new MemberHostOptions
        {
            Member = new MemberOptions
            {
                Name = "default",
                DataDirectory = _directory.Child("data"),
                AdvertiseClientUrls = [$"http://127.0.0.1:{ClientPort}"],
                InitialCluster = [new InitialMember("default", [$"http://127.0.0.1:{PeerPort}"])],
                ServesV3 = true,
            },
            Api = new ApiOptions { SetLogLevel = static _ => { } },
            V3 = new V3Options { BcryptCost = 4 },
        };
        var loggers = NullLoggerFactory.Instance;
        var ports = new PortServer(
            _ports, PortLimits.Default, new RejectedConnectionLog(_time, NullLogger.Instance),
            new GuardCounters(_time, NullLogger.Instance), loggers);
        var dependencies = new HostDependencies { Time = _time };
        _host = await MemberHost.StartAsync(options, dependencies, ports, _meters, loggers, CancellationToken.None);
        var ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var console = new ConsoleApi(_host.ConsoleClientApi, history: null);
        _serving = _host.ServeAsync(ports, new ClientHandlers(console), ready.SetResult, _stop.Token);
        await ready.Task.WaitAsync(Poll.Deadline);
        Methods = new V3Handlers(Member, options.V3, writeAudit: null, static (_, _, _) => { }).Methods.All;
    }

    /// <param name="protocol">The protocol to negotiate with TLS; null for a connection without TLS.</param>
    public Task<ClientSocket> ConnectAsync(SslApplicationProtocol? protocol)
    {
        if (protocol is null)
        {
            return ClientSocket.ConnectAsync(ClientPort, tls: null);
        }

        using var handler = TlsHost.HandlerOf(client: null, _certificates.Authority);
        (handler.SslOptions.TargetHost, handler.SslOptions.ApplicationProtocols) = ("localhost", [protocol.Value]);
        return ClientSocket.ConnectAsync(ClientPort, handler.SslOptions);
    }

    public Task<string> PostAsync(string path, string body) => SendAsync(HttpMethod.Post, path, body);

    /// <summary>Enables authentication in both APIs, with the user root. Later requests of this class are root's.</summary>
    /// <returns>A token of root.</returns>
    public async Task<string> EnableAuthAsync()
    {
        await SendAsync(HttpMethod.Put, "/v2/auth/users/root", """{"user":"root","password":"pw"}""");
        await SendAsync(HttpMethod.Put, "/v2/auth/enable", body: "");
        _http.DefaultRequestHeaders.Add("Authorization", RootPassword);
        await PostAsync("/v3/auth/user/add", """{"name":"root","password":"pw"}""");
        await PostAsync("/v3/auth/role/add", """{"name":"root"}""");
        await PostAsync("/v3/auth/user/grant", """{"user":"root","role":"root"}""");
        await PostAsync("/v3/auth/enable", "{}");
        return (string)JsonNode.Parse(await PostAsync("/v3/auth/authenticate", """{"name":"root","password":"pw"}"""))!["token"]!;
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await _stop.CancelAsync();
        await _serving;
        await _host.DisposeAsync();
        _stop.Dispose();
        _meters.Dispose();
        _ports.Dispose();
        _certificates.Dispose();
        _directory.Dispose();
        _time.Dispose();
    }

    private async Task<string> SendAsync(HttpMethod method, string path, string body)
    {
        using var request = new HttpRequestMessage(method, $"http://127.0.0.1:{ClientPort}{path}") { Content = new StringContent(body) };
        using var response = await _http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, $"{path}: {text}");
        return text;
    }

    private static int CountProcessEntries(string folder, Func<string, bool> counts) =>
        !OperatingSystem.IsLinux() ? 0 : Directory.GetFileSystemEntries($"/proc/self/{folder}").Count(entry =>
        {
            try
            {
                return counts(entry);
            }
            catch (IOException)
            {
                return false; // It has just ended.
            }
        });
}
