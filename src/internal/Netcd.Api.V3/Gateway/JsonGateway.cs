using System.Text;
using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Methods;
using Netcd.Http;
using Netcd.Platform;
using Netcd.Server.Scheduling;

namespace Netcd.Api.V3.Gateway;

/// <summary>Serves the calls of the v3 API as JSON over HTTP/1.1 and over WebSockets, as etcd's gateway does.</summary>
internal sealed class JsonGateway : IHttpHandler
{
    private readonly Server.Member _member;
    private readonly CallDispatcher _dispatcher;
    private readonly int _messageBytesMax;
    private readonly int _bodyBytesMax;
    private readonly (byte[] Path, V3Method Method)[] _methods;

    /// <summary>Limits concurrent calls; null for no limit. In etcd all JSON calls share one gRPC connection, and thus its limit.</summary>
    private readonly SemaphoreSlim? _slots;

    public JsonGateway(Server.Member member, V3Handlers calls, V3Options options)
    {
        _member = member;
        (_dispatcher, _messageBytesMax) = (calls.Dispatcher, options.MessageBytesMax);

        // Bytes may come as a list of numbers; base64 adds only a third.
        _bodyBytesMax = (int)Math.Min(options.MessageBytesMax * 4L, int.MaxValue / 2);
        _slots = options.StreamsPerConnectionMax < int.MaxValue ? new SemaphoreSlim(options.StreamsPerConnectionMax) : null;
        _methods = [.. calls.Methods.All.SelectMany(method => method.JsonPaths.Select(path => (Encoding.ASCII.GetBytes(path), method)))];
    }

    private GatewayErrors Errors => new(_member.Version.Features);

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        var path = exchange.Path;
        var name = path.StartsWith("/v3beta/"u8) ? path["/v3beta/"u8.Length..] : path["/v3/"u8.Length..];
        var method = Find(name);
        if (WebSocketHandshake.IsUpgradeRequest(exchange))
        {
            return WebSocketHandshake.TryAccept(exchange)
                ? RunWebSocketAsync(exchange, method)
                : ValueTask.CompletedTask;
        }

        if (method is null)
        {
            Errors.RefusePath(exchange);
        }
        else if (exchange.Method != RequestMethod.Post)
        {
            Errors.RefuseHttpMethod(exchange);
        }
        else if (!GatewayMetadata.TryRead(exchange, out var origin, out var problem))
        {
            Errors.Refuse(exchange, problem);
        }
        else
        {
            return RunAsync(exchange, method, origin);
        }

        return ValueTask.CompletedTask;
    }

    private V3Method? Find(ReadOnlySpan<byte> name)
    {
        foreach (var (known, method) in _methods)
        {
            if (name.SequenceEqual(known))
            {
                return method;
            }
        }

        return null;
    }

    private Status? ErrorOf(in RequestBody body) => body.Status switch
    {
        BodyStatus.Complete => null,
        BodyStatus.TooLarge => RpcErrors.RequestTooLarge(body.Bytes.Length, _bodyBytesMax).Status,
        _ => new Status(StatusCode.InvalidArgument, body.Error ?? "unexpected EOF"),
    };

    /// <summary>Waits for a free slot. Returns false if the client disconnects or the server stops first.</summary>
    private async ValueTask<bool> TryTakeSlotAsync(HttpExchange exchange)
    {
        try
        {
            await (_slots?.WaitAsync(exchange.Aborted) ?? Task.CompletedTask);
            return true;
        }
        catch (OperationCanceledException)
        {
            exchange.Abort();
            return false;
        }
    }

    private async ValueTask RunWebSocketAsync(HttpExchange exchange, V3Method? method)
    {
        if (await TryTakeSlotAsync(exchange))
        {
            using var slot = new CallSlot(_slots);
            await WebSocketCall.RunAsync(exchange, method, _dispatcher, (_bodyBytesMax, _messageBytesMax), _member.Version.Features);
        }
    }

    private async ValueTask RunAsync(HttpExchange exchange, V3Method method, CallMetadata origin)
    {
        if (method.HasSecret)
        {
            exchange.MarkBodySecret();
        }

        var body = await exchange.ReadBodyAsync(_bodyBytesMax);
        if (ErrorOf(body) is { } problem)
        {
            Errors.Refuse(exchange, problem);
            return;
        }

        if (!await TryTakeSlotAsync(exchange))
        {
            return;
        }

        using var slot = new CallSlot(_slots);
        await IMemberThreads.LeaveSocketThreadAsync();
        await RunQueue.LeaveAsync(when: true); // The last response of the connection may have ended in a round of slices.
        using var memory = _dispatcher.Memory.Reserve();
        GatewayRequests requests;
        try
        {
            requests = new GatewayRequests(method, body.Bytes.Span, _messageBytesMax, memory, _member.Version.Features);
        }
        catch (GatewayException malformed)
        {
            Errors.Refuse(exchange, GatewayRequests.StatusOf(malformed, method));
            return;
        }
        catch (RpcException rejected)
        {
            Errors.Refuse(exchange, rejected.Status);
            return;
        }

        await new JsonCall(exchange, method, requests, Errors).RunAsync(_dispatcher, origin);
    }

    private readonly struct CallSlot(SemaphoreSlim? slots) : IDisposable
    {
        public void Dispose() => slots?.Release();
    }
}
