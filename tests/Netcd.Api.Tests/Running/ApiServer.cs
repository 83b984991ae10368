using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Api.Metrics;
using Netcd.Disk.Files;
using Netcd.Http;
using Netcd.Http.Tls;
using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Options;
using Netcd.Server.Tests.Running;
using Netcd.TestKit.Network;
using Netcd.TestKit.RawHttp;
using Netcd.TestKit.Time;
using Netcd.Transport;
using Netcd.Transport.Inbound;
using Netcd.Transport.Inquiry;

namespace Netcd.Api.Tests.Running;

/// <summary>A member in a temporary directory that serves the client and peer APIs in memory, without sockets.</summary>
internal sealed class ApiServer : IAsyncDisposable
{
    public static readonly DateTimeOffset Start = new(2026, 11, 20, 18, 13, 0, TimeSpan.Zero);

    private static readonly InitialMember Self = new("default", ["http://127.0.0.1:24380"]);

    private readonly string _directory;
    private readonly HttpConnectionHandler _clientPort;
    private readonly HttpConnectionHandler _peerPort;
    private readonly List<ApiConnection> _connections = [];
    private readonly MeterReader _meters;

    private ApiServer(
        string directory, TestClock clock, Member member, MeterReader meters, PeerEndpoints raftEndpoints, ApiOptions options)
    {
        _meters = meters;
        _directory = directory;
        Clock = clock;
        Member = member;
        _clientPort = CreateConnectionHandler(new ClientApi(member, meters, options, NullLogger<ClientApi>.Instance));
        _peerPort = CreateConnectionHandler(new PeerApi(member, raftEndpoints));
    }

    public TestClock Clock { get; }

    public Member Member { get; }

    /// <summary>The levels that clients have set through <c>/config/local/log</c>.</summary>
    public List<LogLevel> LogLevels { get; private init; } = [];

    /// <summary>The lines of the audit log.</summary>
    public ConcurrentQueue<string> AuditLines { get; private init; } = [];

    public static Task<ApiServer> StartAsync() => StartAsync(corsOrigins: ["*"]);

    public static async Task<ApiServer> StartAsync(
        ImmutableArray<string> corsOrigins, bool isDiscoveryService = false, IHttpHandler? gateway = null)
    {
        var clock = new TestClock(Start);
        var server = await StartAsync(clock, new MemoryNetwork(clock), joins: false, [Self], corsOrigins, isDiscoveryService, gateway);
        await server.Member.Published;
        return server;
    }

    /// <summary>Starts a learner that was added to a cluster that it can no longer reach.</summary>
    public static Task<ApiServer> StartLearnerAsync()
    {
        var clock = new TestClock(Start);
        var network = new MemoryNetwork(clock);
        var other = new InitialMember("other", ["http://127.0.0.1:24381"]);
        network.SetResponses(
            other.PeerUrls[0],
            () => new RemoteCluster(new ClusterId(1),
            [
                new RemoteMember { Id = new MemberId(1), PeerUrls = other.PeerUrls },
                new RemoteMember { Id = new MemberId(2), PeerUrls = Self.PeerUrls, IsLearner = true },
            ]),
            () => new RemoteVersion(Server: "3.4.23", Cluster: "3.4.0"));
        return StartAsync(clock, network, joins: true, [Self, other], corsOrigins: ["*"]);
    }

    private static async Task<ApiServer> StartAsync(
        TestClock clock, MemoryNetwork network, bool joins, ImmutableArray<InitialMember> cluster, ImmutableArray<string> corsOrigins,
        bool isDiscoveryService = false, IHttpHandler? gateway = null)
    {
        var directory = Directory.CreateTempSubdirectory("netcd-api-").FullName;
        var meters = new MeterReader();
        PeerTransport? transport = null;
        var member = await Member.StartAsync(
            new MemberOptions
            {
                Name = Self.Name,
                DataDirectory = directory,
                AdvertiseClientUrls = ["http://127.0.0.1:2379"],
                InitialCluster = cluster,
                JoinsExisting = joins,
                Dialect = Dialect.Etcd34,
                Meter = meters.Meter,
                Threads = MemberLoop.Threads,
                DetectsPauses = false, // Tests let the clock jump.
            },
            new PhysicalFileSystem(),
            clock,
            NullLoggerFactory.Instance,
            Connect,
            network,
            CancellationToken.None);
        var levels = new List<LogLevel>();
        var audit = new ConcurrentQueue<string>();
        var options = new ApiOptions
        {
            CorsOrigins = corsOrigins,
            IsDiscoveryService = isDiscoveryService,
            CommandLine = ["netcd", "--name", "a\"b"],
            SetLogLevel = levels.Add,
            TimeZone = TimeZoneInfo.Utc,
            WriteAudit = audit.Enqueue,
            ClientCertAuth = true,
            V3 = gateway,
        };
        Assert.NotNull(transport);
        return new ApiServer(directory, clock, member, meters, transport.Endpoints, options) { LogLevels = levels, AuditLines = audit };

        IPeerTransport Connect(TransportOptions transportOptions, IPeerReceiver receiver) =>
            transport = new PeerTransport(transportOptions, receiver, clock, NullLoggerFactory.Instance);
    }

    /// <summary>Advances the clock between two idle states of the member.</summary>
    public async Task AdvanceAsync(TimeSpan time)
    {
        await MemberLoop.OfTest.WhenIdleAsync();
        Clock.Advance(time);
        await MemberLoop.OfTest.WhenIdleAsync();
    }

    public ApiConnection Connect() => Connect(_clientPort);

    /// <summary>Simulates a TLS connection with the common names of a client certificate and of the CAs in its chain.</summary>
    public ApiConnection ConnectWithCertificate(params ImmutableArray<string> commonNames) =>
        Connect(_clientPort, new TlsPeer(commonNames));

    public ApiConnection ConnectToPeerPort() => Connect(_peerPort);

    /// <summary>Sends one request on a new connection.</summary>
    public async Task<ApiResponse> SendAsync(string method, string target, string form, params string[] headers)
    {
        var connection = Connect();
        return await connection.SendAsync(method, target, form, headers);
    }

    public Task<ApiResponse> SendAsync(string method, string target) => SendAsync(method, target, form: "");

    public Task<ApiResponse> GetAsync(string target) => SendAsync("GET", target, form: "");

    /// <summary>Sends a request with a JSON body.</summary>
    public Task<ApiResponse> SendJsonAsync(string method, string target, string json) =>
        SendAsync(method, target, json, "Content-Type: application/json");

    /// <summary>Sends a request with the credentials <c>name:password</c>, or anonymously if they are empty.</summary>
    public Task<ApiResponse> SendAsAsync(string login, string method, string target, string form = "") => login.Length == 0
        ? SendAsync(method, target, form)
        : SendAsync(method, target, form, $"Authorization: {BasicAuth.Header(login).Value}");

    /// <summary>Creates <c>root</c> with the password <c>pw</c> and enables authentication.</summary>
    public async Task SetUpAuthAsync()
    {
        Assert.Equal(201, (await SendJsonAsync("PUT", "/v2/auth/users/root", """{"user":"root","password":"pw"}""")).Status);
        Assert.Equal(200, (await SendAsync("PUT", "/v2/auth/enable")).Status);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var connection in _connections)
        {
            await connection.DisposeAsync();
        }

        await Member.DisposeAsync();
        _meters.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private HttpConnectionHandler CreateConnectionHandler(IHttpHandler handler) =>
        new(handler, Clock, NullLogger<HttpConnectionHandler>.Instance);

    private ApiConnection Connect(HttpConnectionHandler port, TlsPeer? tls = null)
    {
        var toServer = new Pipe();
        var toClient = new Pipe();
        var context = new DefaultConnectionContext(
            "test",
            transport: new DuplexPipe(toServer.Reader, toClient.Writer),
            application: new DuplexPipe(toClient.Reader, toServer.Writer));
        if (tls is not null)
        {
            context.Features.Set(tls);
        }

        var connection = new ApiConnection(context, port.OnConnectedAsync(context));
        _connections.Add(connection);
        return connection;
    }

    private sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
