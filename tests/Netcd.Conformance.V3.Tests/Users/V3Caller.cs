using System.Net.WebSockets;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Users;

/// <summary>Calls any method of one server on any transport, as any user that has logged in.</summary>
internal sealed class V3Caller(ServerProcess server, bool ownsServer = true) : IDisposable
{
    private readonly GrpcChannel _channel = GrpcChannel.ForAddress(server.Options.ClientUrl);
    private readonly HttpClient _http = new(new SocketsHttpHandler { MaxResponseDrainSize = 0 });

    public static ServerProgram Netcd { get; } = ServerProgram.Netcd(typeof(V3Caller).Assembly);

    public string ClientUrl => server.Options.ClientUrl;

    public bool IsEtcd => server.Program.Path != Netcd.Path;

    public string PeerUrl => server.Options.PeerUrl;

    /// <summary>The latest token of each user.</summary>
    public Dictionary<string, string> Tokens { get; } = [];

    public static async Task<V3Caller> StartAsync(ServerProgram program, string dataDir) =>
        new(await ServerProcess.StartAsync(program, new() { DataDir = dataDir, Extra = ["--bcrypt-cost", "4"] }));

    /// <summary>Makes a call that must succeed.</summary>
    public async Task<IMessage> RequireAsync(string? user, IMessage request)
    {
        var reply = await CallAsync(V3Transport.Grpc, user, request);
        return reply.Response ?? throw new InvalidOperationException($"{server.Program.Name}, {request.Descriptor.Name}: {reply.Text}");
    }

    /// <summary>Makes calls that must succeed, in order.</summary>
    public async Task RequireAllAsync(string? user, params IMessage[] requests)
    {
        foreach (var request in requests)
        {
            await RequireAsync(user, request);
        }
    }

    /// <summary>Sends one request with the user's token, if there is one. Keeps the token of a login.</summary>
    public async Task<V3Reply> CallAsync(V3Transport transport, string? user, IMessage request, MethodDescriptor? method = null)
    {
        var reply = await SendAsync(transport, Tokens.GetValueOrDefault(user ?? ""), request, method ?? ServerMethods.Of(request));
        if ((request, reply.Response) is (AuthenticateRequest login, AuthenticateResponse response))
        {
            Tokens[login.Name] = response.Token;
        }

        return reply;
    }

    /// <summary>Opens a watch stream as a user.</summary>
    public WatchCall Watch(string user) => new(new Watch.WatchClient(_channel).Watch(new Metadata { { "token", Tokens[user] } }));

    /// <summary>Sends one request over a WebSocket, with a handshake of the caller's choice.</summary>
    public async Task<V3Reply> SendOverWebSocketAsync(
        IMessage request, MethodDescriptor method, Action<ClientWebSocketOptions> authenticate)
    {
        using var timeout = new CancellationTokenSource(Poll.Deadline);
        using var socket = new ClientWebSocket();
        authenticate(socket.Options);
        var url = new Uri($"ws://127.0.0.1:{server.Options.ClientPort}{ServerMethods.PathOf(request, method)}");
        await socket.ConnectAsync(url, timeout.Token);
        var json = Encoding.UTF8.GetBytes(JsonFormatter.Default.Format(request));
        await socket.SendAsync(json, WebSocketMessageType.Text, endOfMessage: true, timeout.Token);
        using var message = new MemoryStream();
        var buffer = new byte[4096];
        for (var isComplete = false; !isComplete;)
        {
            var frame = await socket.ReceiveAsync(buffer, timeout.Token);
            message.Write(buffer, 0, frame.Count);
            isComplete = frame.EndOfMessage;
        }

        return V3Reply.OfJson(method, Encoding.UTF8.GetString(message.ToArray()));
    }

    public Task<string> ReadMetricsAsync() => _http.GetStringAsync(new Uri($"{ClientUrl}/metrics"));

    public void Dispose()
    {
        _http.Dispose();
        _channel.Dispose();
        if (ownsServer)
        {
            server.Dispose();
        }
    }

    private Task<V3Reply> SendAsync(V3Transport transport, string? token, IMessage request, MethodDescriptor method) => transport switch
    {
        V3Transport.Grpc => SendGrpcAsync(token, request, method),
        V3Transport.Json => SendJsonAsync(token, request, method),
        _ => SendOverWebSocketAsync(request, method, handshake => handshake.SetRequestHeader("Authorization", token)),
    };

    /// <summary>On the wire, every kind of call is a pair of streams.</summary>
    private async Task<V3Reply> SendGrpcAsync(string? token, IMessage request, MethodDescriptor method)
    {
        var marshaller = Marshallers.Create(static message => message.ToByteArray(), method.OutputType.Parser.ParseFrom);
        using var call = _channel.CreateCallInvoker().AsyncServerStreamingCall(
            new Method<IMessage, IMessage>(MethodType.ServerStreaming, method.Service.FullName, method.Name, marshaller, marshaller),
            host: null,
            new CallOptions(token is null ? [] : new Metadata { { "token", token } }, DateTime.UtcNow + Poll.Deadline),
            request);
        try
        {
            Assert.True(await call.ResponseStream.MoveNext(), $"{method.Name} ended without a response.");
            return V3Reply.Of(call.ResponseStream.Current);
        }
        catch (RpcException error)
        {
            return V3Reply.Of(error.StatusCode, error.Status.Detail);
        }
    }

    private async Task<V3Reply> SendJsonAsync(string? token, IMessage request, MethodDescriptor method)
    {
        using var timeout = new CancellationTokenSource(Poll.Deadline);
        using var post = new HttpRequestMessage(HttpMethod.Post, ClientUrl + ServerMethods.PathOf(request, method));
        post.Content = new StringContent(JsonFormatter.Default.Format(request));
        if (token is not null)
        {
            post.Headers.TryAddWithoutValidation("Authorization", token);
        }

        using var response = await _http.SendAsync(post, HttpCompletionOption.ResponseHeadersRead, timeout.Token);
        using var body = new StreamReader(await response.Content.ReadAsStreamAsync(timeout.Token));
        return V3Reply.OfJson(method, await body.ReadLineAsync(timeout.Token) ?? "") with { HttpStatus = (int)response.StatusCode };
    }
}
