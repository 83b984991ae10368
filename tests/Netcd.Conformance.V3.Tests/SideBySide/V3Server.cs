using System.Net;
using System.Net.Http.Headers;
using System.Net.WebSockets;
using System.Text;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.SideBySide;

/// <summary>
/// A server process with clients for its gRPC API and JSON gateway. Responses are returned as normalized text for comparison.
/// </summary>
internal sealed partial class V3Server : IDisposable
{
    private readonly ServerProcess _process;
    private readonly bool _ownsProcess;
    private readonly GrpcChannel _channel;
    private readonly Maintenance.MaintenanceClient _maintenance;
    private readonly HttpClient _http = new();

    public V3Server(ServerProcess process, bool ownsProcess = true)
    {
        (_process, _ownsProcess) = (process, ownsProcess);
        _channel = GrpcChannel.ForAddress(process.Options.ClientUrl, new GrpcChannelOptions { MaxReceiveMessageSize = null });
        _maintenance = new Maintenance.MaintenanceClient(_channel);
    }

    /// <summary>The URL on which it serves clients.</summary>
    public string ClientUrl => _process.Options.ClientUrl;

    public static Task<V3Server> StartEtcdAsync(string dataDir, params string[] flags) =>
        StartAsync(ServerProgram.Etcd, new() { DataDir = dataDir, Extra = flags });

    /// <param name="dataDir">The data directory.</param>
    /// <param name="snapshotCount">The number of entries between snapshots. Keep it small, so that a restart loads a snapshot.</param>
    /// <param name="flags">Additional flags.</param>
    public static Task<V3Server> StartNetcdAsync(string dataDir, int snapshotCount, params string[] flags) => StartAsync(
        ServerProgram.Netcd(typeof(V3Server).Assembly),
        new() { DataDir = dataDir, SnapshotCount = snapshotCount, Extra = [.. flags] });

    /// <summary>Makes a gRPC call. Returns the response, or the status code and message of the error.</summary>
    public async Task<string> CallAsync(IMessage request, params (string Name, string Value)[] headers)
    {
        try
        {
            return WithoutIdsAndUrls(JsonFormatter.Default.Format(await SendAsync(request, headers)));
        }
        catch (RpcException error)
        {
            return $"{error.StatusCode} {error.Status.Detail}";
        }
    }

    /// <summary>Makes gRPC calls that must succeed, in order.</summary>
    public async Task RequireAllAsync(params IMessage[] requests)
    {
        foreach (var request in requests)
        {
            await SendAsync(request, headers: []);
        }
    }

    /// <summary>Sends a request to the JSON gateway.</summary>
    public Task<string> PostAsync(IMessage request) => PostAsync(ServerMethods.PathOf(request), JsonFormatter.Default.Format(request));

    public Task<string> PostAsync(string path, string json, params (string Name, string Value)[] headers) =>
        PostAsync(path, Encoding.UTF8.GetBytes(json), headers);

    public async Task<string> PostAsync(string path, byte[] body, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(_process.Options.ClientUrl + path));
        request.Content = new ByteArrayContent(body);
        Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        using var response = await _http.SendAsync(request);
        var text = WithoutIdsAndUrls(await response.Content.ReadAsStringAsync());
        var grpcHeaders = response.Headers // Not etcd's trailer behind an error, which netcd omits.
            .Where(static header => header.Key.StartsWith("Grpc-", StringComparison.Ordinal))
            .Select(static header => $" {header.Key}={string.Join(',', header.Value)}");
        return $"{(int)response.StatusCode} {response.Content.Headers.ContentType}{string.Concat(grpcHeaders)} {text}";
    }

    /// <summary>Sends a PUT to the v2 API.</summary>
    /// <returns>The HTTP status code.</returns>
    public async Task<int> PutAsync(string path, string json, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, new Uri(ClientUrl + path));
        request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        using var response = await _http.SendAsync(request);
        return (int)response.StatusCode;
    }

    /// <summary>Sends an HTTP GET.</summary>
    /// <returns>The status code, content type and body.</returns>
    public async Task<string> GetAsync(string path)
    {
        using var response = await _http.GetAsync(new Uri(ClientUrl + path));
        return $"{(int)response.StatusCode} {response.Content.Headers.ContentType} {await response.Content.ReadAsStringAsync()}";
    }

    /// <summary>Scrapes <c>/metrics</c>.</summary>
    public Task<string> ReadMetricsAsync() => _http.GetStringAsync(new Uri($"{ClientUrl}/metrics"));

    /// <summary>Sends messages over a WebSocket, each after the response to the previous one.</summary>
    /// <param name="path">The path to call.</param>
    /// <param name="messages">The messages to send.</param>
    /// <param name="responseCount">The number of responses to wait for. The close counts as one.</param>
    public async Task<string> ExchangeWebSocketAsync(string path, IReadOnlyList<string> messages, int responseCount)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(20));
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri(ClientUrl.Replace("http:", "ws:", StringComparison.Ordinal) + path), timeout.Token);
        var received = new List<string>();
        for (var i = 0; i < responseCount; i++)
        {
            if (i < messages.Count)
            {
                await socket.SendAsync(Encoding.UTF8.GetBytes(messages[i]), WebSocketMessageType.Text, endOfMessage: true, timeout.Token);
            }

            received.Add(await ReadAsync(socket, timeout.Token));
        }

        return string.Join('\n', received);
    }

    /// <summary>Calls a method by name. The method need not exist.</summary>
    public async Task<string> CallAsync(string service, string name)
    {
        var marshaller = Marshallers.Create(static (PutRequest request) => request.ToByteArray(), PutRequest.Parser.ParseFrom);
        var method = new Method<PutRequest, PutRequest>(MethodType.Unary, service, name, marshaller, marshaller);
        try
        {
            return $"{await _channel.CreateCallInvoker().AsyncUnaryCall(method, host: null, new CallOptions(), new PutRequest())}";
        }
        catch (RpcException error)
        {
            return $"{error.StatusCode} {error.Status.Detail}";
        }
    }

    /// <summary>Returns the raw <c>grpc-message</c> header, because clients differ in how they unescape it.</summary>
    public async Task<string> ReadErrorAsync(string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, _process.Options.ClientUrl + path)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(new byte[5]), // An empty message.
        };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/grpc");
        using var response = await _http.SendAsync(request);
        return string.Join(',', response.Headers.GetValues("grpc-message"));
    }

    /// <summary>Posts a raw gRPC body, and returns the HTTP status, the gRPC status and its message.</summary>
    public async Task<string> PostGrpcAsync(string path, byte[] body, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, ClientUrl + path)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(body) { Headers = { ContentType = new("application/grpc") } },
        };
        foreach (var (name, value) in headers)
        {
            if (name == "content-type")
            {
                request.Content.Headers.ContentType = new(value);
            }
            else
            {
                request.Headers.Add(name, value);
            }
        }

        using var response = await _http.SendAsync(request);
        var fields = response.Headers.Concat(response.TrailingHeaders).Where(static field => field.Key is "grpc-status" or "grpc-message");
        return string.Join(' ', fields.OrderByDescending(static field => field.Key).SelectMany(static field => field.Value)
            .Prepend($"{(int)response.StatusCode}"));
    }

    /// <summary>Puts gRPC's prefix before a message.</summary>
    public static byte[] Frame(byte[] message, bool isCompressed = false) =>
        [isCompressed ? (byte)1 : (byte)0, .. BitConverter.GetBytes(IPAddress.HostToNetworkOrder(message.Length)), .. message];

    /// <summary>Disarms all alarms, as <c>etcdctl alarm disarm</c> does.</summary>
    public async Task DisarmAlarmsAsync()
    {
        foreach (var alarm in (await _maintenance.AlarmAsync(new AlarmRequest())).Alarms)
        {
            await _maintenance.AlarmAsync(new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Deactivate,
                MemberID = alarm.MemberID,
                Alarm = alarm.Alarm,
            });
        }
    }

    /// <summary>
    /// Lists the members, including the IDs and URLs that <see cref="CallAsync(IMessage, ValueTuple{string, string}[])"/> masks.
    /// </summary>
    public async Task<IReadOnlyList<Member>> MembersAsync() =>
        (await new Api.V3.Messages.Cluster.ClusterClient(_channel).MemberListAsync(new MemberListRequest())).Members;

    public WatchCall Watch() => new(new Watch.WatchClient(_channel).Watch());

    /// <summary>Opens a watch stream that requires a leader.</summary>
    public WatchCall WatchRequiringLeader() => new(new Watch.WatchClient(_channel).Watch(new Metadata { { "hasleader", "true" } }));

    public Task<int> StopAsync() => _process.StopAsync();

    public Task KillAsync() => _process.KillAsync();

    /// <summary>Restarts the stopped server on its existing data.</summary>
    public Task<V3Server> RestartAsync() => StartAsync(_process.Program, _process.Options);

    public void Dispose()
    {
        _http.Dispose();
        _channel.Dispose();
        (_ownsProcess ? _process : null)?.Dispose();
    }

    public static async Task<V3Server> StartAsync(ServerProgram program, ServerOptions options) =>
        new(await ServerProcess.StartAsync(program, options));

    private async Task<IMessage> SendAsync(IMessage request, (string Name, string Value)[] headers)
    {
        var metadata = new Metadata();
        Array.ForEach(headers, header => metadata.Add(header.Name, header.Value));
        var descriptor = ServerMethods.Of(request);
        var method = new Method<IMessage, IMessage>(
            MethodType.Unary,
            descriptor.Service.FullName,
            descriptor.Name,
            Marshallers.Create<IMessage>(static message => message.ToByteArray(), static _ => throw new NotSupportedException()),
            Marshallers.Create(static _ => throw new NotSupportedException(), descriptor.OutputType.Parser.ParseFrom));
        return await _channel.CreateCallInvoker().AsyncUnaryCall(method, host: null, new CallOptions(metadata), request);
    }

    private static async Task<string> ReadAsync(ClientWebSocket socket, CancellationToken cancellationToken)
    {
        var text = new byte[4096];
        try
        {
            var read = await socket.ReceiveAsync(text, cancellationToken);
            return read.MessageType == WebSocketMessageType.Close ? "closed" : WithoutIds(Encoding.UTF8.GetString(text, 0, read.Count));
        }
        catch (WebSocketException)
        {
            return "the end";
        }
    }

    private string WithoutIdsAndUrls(string response) => WithoutIds(response)
        .Replace(ClientUrl, "<client URL>", StringComparison.Ordinal).Replace(
            _process.Options.PeerUrl, "<peer URL>", StringComparison.Ordinal);

    /// <summary>Masks the values that differ between servers: IDs, terms, indexes and sizes.</summary>
    public static string WithoutIds(string response) => Ids().Replace(response, "\"${name}\":*");

    [GeneratedRegex(
        "\"(?<name>cluster_?[iI]d|member_?[iI]d|memberID|raft_?[tT]erm|raftIndex|raftAppliedIndex|leader|dbSize|dbSizeInUse)\": "
            + "?\"[0-9]+\"|\"(?<name>ID)\": ?\"[0-9]{15,}\"")]
    private static partial Regex Ids();
}
