using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Services;
using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.Api.V3.Gateway;

/// <summary>Serves the calls of the v3 API as JSON over HTTP/1.1 and over WebSockets, as etcd's gateway does.</summary>
internal sealed class JsonGateway : IHttpHandler
{
    /// <summary>What etcd has there, too.</summary>
    private static readonly string[] NotYet =
    [
        "auth/", "lock/", "election/",
    ];

    private readonly int _bodyBytesMax;
    private readonly (byte[] Path, GatewayMethod Method)[] _methods;

    public JsonGateway(ApiCalls calls, V3Options options)
    {
        _bodyBytesMax = options.MessageBytesMax * 4; // So long is a list of numbers; base64 takes a third more.
        _methods = GatewayMethods.Of(calls);
    }

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        var path = exchange.Path;
        var name = path.StartsWith("/v3beta/"u8) ? path["/v3beta/"u8.Length..] : path["/v3/"u8.Length..];
        var method = Find(name);
        if (SocketHandshake.IsWantedBy(exchange))
        {
            return SocketHandshake.TryBegin(exchange) ? new SocketCall(exchange, _bodyBytesMax).RunAsync(method) : ValueTask.CompletedTask;
        }

        if (method is null)
        {
            RefusePath(exchange, Encoding.UTF8.GetString(name));
        }
        else if (exchange.Method != RequestMethod.Post)
        {
            TextPage.MethodNotAllowed(exchange, allow: default);
        }
        else if (!RequestOrigin.TryRead(exchange, out var origin, out var problem))
        {
            GatewayAnswers.Refuse(exchange, problem);
        }
        else
        {
            return AnswerAsync(exchange, method, origin);
        }

        return ValueTask.CompletedTask;
    }

    private static void RefusePath(HttpExchange exchange, string name)
    {
        if (Array.Exists(NotYet, start => name.StartsWith(start, StringComparison.Ordinal)))
        {
            GatewayAnswers.Refuse(exchange, Refusals.NotYet($"/v3/{name}").Status);
        }
        else
        {
            TextPage.Write(exchange, statusCode: 404, "Not Found"u8);
        }
    }

    private GatewayMethod? Find(ReadOnlySpan<byte> name)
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

    private Status? ProblemOf(in RequestBody body) => body.Status switch
    {
        BodyStatus.Complete => null,
        BodyStatus.TooLarge => MessageLimit.TooLong(body.Bytes.Length, _bodyBytesMax),
        _ => new Status(StatusCode.InvalidArgument, body.Error ?? "unexpected EOF"),
    };

    private async ValueTask AnswerAsync(HttpExchange exchange, GatewayMethod method, CallOrigin origin)
    {
        if (method.Request == AuthenticateRequest.Descriptor)
        {
            exchange.KeepBodySecret(); // It has a password.
        }

        var body = await exchange.ReadBodyAsync(_bodyBytesMax);
        if (ProblemOf(body) is { } problem)
        {
            GatewayAnswers.Refuse(exchange, problem);
            return;
        }

        await SocketThread.LeaveAsync();
        using var deadline = RequestOrigin.DeadlineOf(origin, exchange.Aborted);
        var cancellationToken = deadline?.Token ?? exchange.Aborted;
        try
        {
            if (method.Unary is { } callAsync)
            {
                var request = MessageReader.Read(method.Request, body.Bytes.Span);
                GatewayAnswers.Write(exchange, await callAsync(request, origin, cancellationToken));
            }
            else
            {
                await StreamAsync(exchange, method, body.Bytes, origin, cancellationToken);
            }
        }
        catch (GatewayException malformed)
        {
            GatewayAnswers.Refuse(exchange, new Status(method.CodeOfMalformed, malformed.Message));
        }
        catch (RpcException refused)
        {
            GatewayAnswers.PassOnRefusal(exchange, refused.Status);
        }
        catch (OperationCanceledException) when (deadline is { IsCancellationRequested: true } && !exchange.Aborted.IsCancellationRequested)
        {
            GatewayAnswers.Refuse(exchange, RequestOrigin.TooLate);
        }
    }

    /// <summary>Answers with a line for each message, which is a chunk of its own: some clients read chunk by chunk.</summary>
    private static async ValueTask StreamAsync(
        HttpExchange exchange, GatewayMethod method, ReadOnlyMemory<byte> body, CallOrigin origin, CancellationToken cancellationToken)
    {
        var requests = MessageReader.ReadAll(method.Request, body.Span);
        var hasBegun = false;
        try
        {
            await method.Stream!(requests.ToAsyncEnumerable(), SendAsync, origin, cancellationToken); // Set, since it is no other call.
            await EndAsync(error: null);
        }
        catch (RpcException refused)
        {
            await EndAsync(refused.Status);
        }
        catch (OperationCanceledException) when (exchange.Aborted.IsCancellationRequested)
        {
            exchange.Abort(); // The client is gone, or the server stops: then it sees that the end is missing.
        }
        catch (OperationCanceledException) when (hasBegun)
        {
            await EndAsync(RequestOrigin.TooLate);
        }

        async Task SendAsync(IMessage answer)
        {
            if (!hasBegun)
            {
                hasBegun = true;
                GatewayAnswers.AddHeaders(exchange);
            }

            GatewayAnswers.WriteLine(exchange.Body, answer);
            await exchange.FlushAsync();
            await SocketThread.LeaveAsync();
        }

        ValueTask EndAsync(Status? error)
        {
            if (!hasBegun)
            {
                exchange.StatusCode = HttpStatus.Of(error?.StatusCode ?? StatusCode.OK);
                exchange.AddHeader("Content-Type"u8, "application/json"u8);
            }

            if (error is { } status)
            {
                GatewayAnswers.WriteEnd(exchange.Body, status);
            }

            return exchange.FlushAsync();
        }
    }
}
