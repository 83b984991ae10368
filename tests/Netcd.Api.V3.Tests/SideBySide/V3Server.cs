using System.Net;
using System.Net.Http.Headers;
using System.Net.WebSockets;
using System.Text;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.SideBySide;

/// <summary>A server of one member that is asked over gRPC and over its JSON gateway. Answers are text that can be compared.</summary>
internal sealed partial class V3Server : IDisposable
{
    private readonly ServerProcess _process;
    private readonly GrpcChannel _channel;
    private readonly Maintenance.MaintenanceClient _maintenance;
    private readonly HttpClient _http = new();

    public V3Server(ServerProcess process)
    {
        _process = process;
        _channel = GrpcChannel.ForAddress(process.Options.ClientUrl, new GrpcChannelOptions { MaxReceiveMessageSize = null });
        _maintenance = new Maintenance.MaintenanceClient(_channel);
    }

    /// <summary>Where it answers clients.</summary>
    public string ClientUrl => _process.Options.ClientUrl;

    public static Task<V3Server> StartEtcdAsync(string dataDir, params string[] flags) =>
        StartAsync(ServerProgram.Etcd, new() { DataDir = dataDir, Extra = flags });

    /// <param name="dataDir">Its data directory.</param>
    /// <param name="snapshotCount">Entries between two snapshots; few, so that a restart begins with one.</param>
    /// <param name="flags">More of them.</param>
    public static Task<V3Server> StartNetcdAsync(string dataDir, int snapshotCount, params string[] flags) => StartAsync(
        ServerProgram.Netcd(typeof(V3Server).Assembly),
        new() { DataDir = dataDir, SnapshotCount = snapshotCount, Extra = [.. flags] });

    /// <summary>Founds a cluster of netcds.</summary>
    /// <param name="electionMs">After how long they miss their leader.</param>
    /// <param name="dataDirs">The data directory of each member.</param>
    public static async Task<V3Server[]> FoundAsync(int electionMs, params string[] dataDirs)
    {
        ServerOptions[] members = [.. dataDirs.Select((dataDir, i) => new ServerOptions
        {
            Name = $"n{i + 1}",
            DataDir = dataDir,
            ElectionMs = electionMs,
            HeartbeatMs = 100,
        })];
        var all = string.Join(',', members.Select(static member => $"{member.Name}={member.PeerUrl}"));
        return await Task.WhenAll(members.Select(
            member => StartAsync(ServerProgram.Netcd(typeof(V3Server).Assembly), member with { InitialCluster = all })));
    }

    /// <summary>Adds a learner to the cluster, and starts it.</summary>
    public async Task<V3Server> AddLearnerAsync(string dataDir)
    {
        var added = _process.Options with
        {
            Name = "added",
            DataDir = dataDir,
            ClientPort = FreePorts.Take(),
            PeerPort = FreePorts.Take(),
            JoinsExisting = true,
        };
        await CallAsync(new MemberAddRequest { PeerURLs = { added.PeerUrl }, IsLearner = true });
        return await StartAsync(_process.Program, added with { InitialCluster = $"{added.InitialCluster},{added.Name}={added.PeerUrl}" });
    }

    /// <summary>Asks over gRPC.</summary>
    public async Task<string> CallAsync(IMessage request, params (string Name, string Value)[] headers)
    {
        try
        {
            return WithoutOwn(JsonFormatter.Default.Format(await SendAsync(request, headers)));
        }
        catch (RpcException refused)
        {
            return $"{refused.StatusCode} {refused.Status.Detail}";
        }
    }

    /// <summary>Asks the JSON gateway.</summary>
    public Task<string> PostAsync(IMessage request) => PostAsync(ServerMethods.PathOf(request), JsonFormatter.Default.Format(request));

    public Task<string> PostAsync(string path, string json, params (string Name, string Value)[] headers) =>
        PostAsync(path, Encoding.UTF8.GetBytes(json), headers);

    public async Task<string> PostAsync(string path, byte[] body, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(_process.Options.ClientUrl + path));
        request.Content = new ByteArrayContent(body);
        Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        using var response = await _http.SendAsync(request);
        var answer = WithoutOwn(await response.Content.ReadAsStringAsync());
        var others = response.Headers.Concat(response.TrailingHeaders)
            .Where(static header => header.Key.StartsWith("Grpc-", StringComparison.Ordinal) || header.Key == "Trailer")
            .Select(static header => $" {header.Key}={string.Join(',', header.Value)}");
        return $"{(int)response.StatusCode} {response.Content.Headers.ContentType}{string.Concat(others)} {answer}";
    }

    /// <summary>Asks the v2 API.</summary>
    /// <returns>The status.</returns>
    public async Task<int> PutAsync(string path, string json, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, new Uri(ClientUrl + path));
        request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        using var response = await _http.SendAsync(request);
        return (int)response.StatusCode;
    }

    /// <summary>Reads a page.</summary>
    /// <returns>Its status, its type and its text.</returns>
    public async Task<string> GetAsync(string path)
    {
        using var response = await _http.GetAsync(new Uri(ClientUrl + path));
        return $"{(int)response.StatusCode} {response.Content.Headers.ContentType} {await response.Content.ReadAsStringAsync()}";
    }

    /// <summary>Reads what <c>/metrics</c> shows.</summary>
    public Task<string> ReadMetricsAsync() => _http.GetStringAsync(new Uri($"{ClientUrl}/metrics"));

    /// <summary>Sends messages over a WebSocket, each when the one before is answered.</summary>
    /// <param name="path">What is called.</param>
    /// <param name="messages">What is said.</param>
    /// <param name="answers">How many answers to wait for; the end is one, too.</param>
    public async Task<string> TalkAsync(string path, IReadOnlyList<string> messages, int answers)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(20));
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri(ClientUrl.Replace("http:", "ws:", StringComparison.Ordinal) + path), patience.Token);
        var told = new List<string>();
        for (var i = 0; i < answers; i++)
        {
            if (i < messages.Count)
            {
                await socket.SendAsync(Encoding.UTF8.GetBytes(messages[i]), WebSocketMessageType.Text, endOfMessage: true, patience.Token);
            }

            told.Add(await ReadAsync(socket, patience.Token));
        }

        return string.Join('\n', told);
    }

    /// <summary>Calls a method that need not exist.</summary>
    public async Task<string> CallAsync(string service, string name)
    {
        var marshaller = Marshallers.Create(static (PutRequest request) => request.ToByteArray(), PutRequest.Parser.ParseFrom);
        var method = new Method<PutRequest, PutRequest>(MethodType.Unary, service, name, marshaller, marshaller);
        try
        {
            return $"{await _channel.CreateCallInvoker().AsyncUnaryCall(method, host: null, new CallOptions(), new PutRequest())}";
        }
        catch (RpcException refused)
        {
            return $"{refused.StatusCode} {refused.Status.Detail}";
        }
    }

    /// <summary>Gives the text of an error as it comes, since clients differ in what they unescape.</summary>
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
    public async Task EndAlarmsAsync()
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

    /// <summary>Its cluster, with all that <see cref="CallAsync(IMessage, ValueTuple{string, string}[])"/> leaves out.</summary>
    public async Task<IReadOnlyList<Member>> MembersAsync() =>
        (await new Messages.Cluster.ClusterClient(_channel).MemberListAsync(new MemberListRequest())).Members;

    public WatchCall Watch() => new(new Watch.WatchClient(_channel).Watch());

    /// <summary>A stream whose client insists on a leader.</summary>
    public WatchCall WatchWithLeader() => new(new Watch.WatchClient(_channel).Watch(new Metadata { { "hasleader", "true" } }));

    /// <summary>Whether it leads its cluster.</summary>
    public async Task<bool> IsLeaderAsync()
    {
        var status = await _maintenance.StatusAsync(new StatusRequest());
        return status.Leader == status.Header.MemberId;
    }

    public Task<int> StopAsync() => _process.StopAsync();

    public Task KillAsync() => _process.KillAsync();

    /// <summary>Starts it with the data that it left, once it has ended.</summary>
    public Task<V3Server> StartAgainAsync() => StartAsync(_process.Program, _process.Options);

    public void Dispose()
    {
        _http.Dispose();
        _channel.Dispose();
        _process.Dispose();
    }

    private static async Task<V3Server> StartAsync(ServerProgram program, ServerOptions options) =>
        new(await ServerProcess.StartAsync(program, options));

    /// <summary>The method that takes a message: no two take the same.</summary>
    private static MethodDescriptor MethodOf(IMessage request) => ServerMethods.All.Single(method => method.InputType == request.Descriptor);

    private async Task<IMessage> SendAsync(IMessage request, (string Name, string Value)[] headers)
    {
        var metadata = new Metadata();
        Array.ForEach(headers, header => metadata.Add(header.Name, header.Value));
        var called = MethodOf(request);
        var method = new Method<IMessage, IMessage>(
            MethodType.Unary,
            called.Service.FullName,
            called.Name,
            Marshallers.Create<IMessage>(static message => message.ToByteArray(), static _ => throw new NotSupportedException()),
            Marshallers.Create(static _ => throw new NotSupportedException(), called.OutputType.Parser.ParseFrom));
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

    private string WithoutOwn(string answer) => WithoutIds(answer)
        .Replace(ClientUrl, "<client URL>", StringComparison.Ordinal).Replace(_process.Options.PeerUrl, "<peer URL>", StringComparison.Ordinal);

    /// <summary>Both know themselves by other IDs, and have other terms, entries and sizes.</summary>
    public static string WithoutIds(string answer) => Ids().Replace(answer, "\"${name}\":*");

    [GeneratedRegex("\"(?<name>cluster_?[iI]d|member_?[iI]d|memberID|raft_?[tT]erm|raftIndex|raftAppliedIndex|leader|dbSize|dbSizeInUse)\": ?\"[0-9]+\"|\"(?<name>ID)\": ?\"[0-9]{15,}\"")]
    private static partial Regex Ids();
}
