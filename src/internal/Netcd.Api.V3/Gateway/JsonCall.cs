using Grpc.Core;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Methods;
using Netcd.Api.V3.Responses;
using Netcd.Http;
using Netcd.Server.Scheduling;

namespace Netcd.Api.V3.Gateway;

/// <summary>One call as a JSON POST. In a stream, each response is a line and an HTTP chunk of its own.</summary>
internal sealed class JsonCall(HttpExchange exchange, V3Method method, GatewayRequests requests, GatewayErrors errors) : ICallTransport
{
    private bool _hasHeaders;
    private bool _isInResponse;

    public async ValueTask RunAsync(CallDispatcher dispatcher, CallMetadata origin)
    {
        if (method.IsLongLived)
        {
            exchange.UnpinHeaders();
        }

        using var timer = CallDeadline.StartTimer(origin, exchange.Aborted);
        try
        {
            await dispatcher.RunAsync(new V3Call(method, origin, this, timer?.Token ?? exchange.Aborted));
            await EndStreamAsync(error: null);
        }
        catch (OperationCanceledException) when (exchange.Aborted.IsCancellationRequested || _isInResponse)
        {
            exchange.Abort(); // Lets the client detect that the response is truncated.
        }
        catch (RpcException) when (_isInResponse)
        {
            exchange.Abort();
        }
        catch (OperationCanceledException) when (_hasHeaders)
        {
            await EndStreamAsync(CallDeadline.Exceeded);
        }
        catch (OperationCanceledException)
        {
            errors.Refuse(exchange, CallDeadline.Exceeded);
        }
        catch (RpcException failure) when (method.HasResponseStream)
        {
            await EndStreamAsync(failure.Status);
        }
        catch (RpcException failure)
        {
            errors.Refuse(exchange, failure.Status, RefusalReason.Of(failure));
        }
    }

    public ValueTask<ReadOnlyMemory<byte>?> ReceiveAsync(CancellationToken cancellationToken) => new(requests.Next());

    public async ValueTask SendAsync(V3Response response, CancellationToken cancellationToken)
    {
        using var json = new JsonResponseWriter(method, response);
        var sliceBytes = json.MeasureSlice(exchange);

        // Some clients read a stream's messages one HTTP chunk at a time, and a chunk begins with its length.
        var isMeasured = method.HasResponseStream && response.Length > sliceBytes;
        var lineBytes = isMeasured ? await JsonResponseWriter.MeasureAsync(method, response) + "\n".Length : 0;
        await json.WriteSliceAsync(exchange.Body, sliceBytes);
        BeginResponse();
        exchange.BeginChunk(lineBytes);
        while (!json.IsComplete)
        {
            await FlushSliceAsync();
            await json.WaitForTurnAsync();
            await json.WriteSliceAsync(exchange.Body, json.MeasureSlice(exchange));
        }

        _isInResponse = false;
        if (method.HasResponseStream)
        {
            exchange.Write("\n"u8);
            await exchange.FlushAsync();
            await IMemberThreads.LeaveSocketThreadAsync();
        }
    }

    public Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private void BeginResponse()
    {
        if (!_hasHeaders)
        {
            _hasHeaders = true;
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
            exchange.AddHeader("Grpc-Metadata-Content-Type"u8, "application/grpc"u8);
        }

        _isInResponse = true;
    }

    private async ValueTask FlushSliceAsync()
    {
        await exchange.FlushAsync();
        if (exchange.IsResponseAborted)
        {
            throw new OperationCanceledException("The client is gone.");
        }
    }

    private ValueTask EndStreamAsync(Status? error)
    {
        if (!method.HasResponseStream)
        {
            return ValueTask.CompletedTask;
        }

        if (!_hasHeaders)
        {
            exchange.StatusCode = errors.HttpStatusOf(error?.StatusCode ?? StatusCode.OK);
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
        }

        if (error is { } status)
        {
            errors.WriteEnd(exchange.Body, status);
        }

        return exchange.FlushAsync();
    }
}
