using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Methods;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc.Auth;
using Netcd.Server.Admission;
using Netcd.Server.Scheduling;
using Netcd.Server.Time;
using Netcd.Wire;

namespace Netcd.Api.V3.Calls;

/// <summary>One call as its handler sees it, on any transport: the caller, the requests and the responses.</summary>
internal sealed class V3Call(V3Method method, CallMetadata origin, ICallTransport transport, CancellationToken cancellationToken)
    : TimedRequest
{
    /// <summary>The maximum memory per decoded message or list item, including its validation and results.</summary>
    private const long ItemBytes = 160;

    public V3Method Method => method;

    /// <summary>Accounts for the decoded request. The dispatcher sets it.</summary>
    public RequestMemory.Share? Memory { get; set; }

    /// <summary>The member's scheduler. The dispatcher sets it.</summary>
    public IMemberThreads Threads { get; set; } = DedicatedThreads.Instance;

    /// <summary>The caller's address, certificate, credentials and deadline.</summary>
    public CallMetadata Origin => origin;

    /// <summary>Fires when the client disconnects or cancels, or the server ends the stream.</summary>
    public CancellationToken CancellationToken { get; set; } = cancellationToken;

    /// <summary>The last request that was received, decoded.</summary>
    public object? Request { get; private set; }

    /// <summary>The size of <see cref="Request"/> as protobuf.</summary>
    public int RequestBytes { get; private set; }

    /// <summary>The size of all responses so far.</summary>
    public long ResponseBytes { get; private set; }

    /// <summary>The keys that they have returned or reported as deleted.</summary>
    public long ResponseKeys { get; private set; }

    /// <summary>How the call has ended. The dispatcher sets it.</summary>
    public Status Status { get; set; } = new(StatusCode.Unknown, "");

    /// <inheritdoc cref="ICallTransport.IsReset"/>
    public bool IsReset => transport.IsReset;

    public override bool IsKeyRequest => method.IsKeyRequest;

    public override bool IsPastDeadline => origin.IsPastDeadline;

    /// <summary>The client to which the call counts. <see cref="CallAdmission"/> sets it.</summary>
    public Requester Requester { get; set; }

    /// <summary>The user whose password, token or certificate was verified, root or not.</summary>
    public string? User { get; set; }

    /// <summary>The user whose password was rejected or not verified, for the audit log.</summary>
    public string? RefusedUser { get; set; }

    /// <summary>The v3 user that the credentials prove. Null before the first check, and without credentials.</summary>
    public Principal? Principal { get; set; }

    /// <summary>The outcome of the login before admission. The first check takes it over, unless users or roles have changed.</summary>
    public (V3AuthState Auth, RpcException? Failure)? EarlyLogin { get; set; }

    /// <summary>The caller as of the last check. It goes into the header of the call's log entries.</summary>
    public V3Identity Identity { get; set; }

    /// <summary>The last check, which is repeated if users or roles change during the call.</summary>
    public PermissionCheck? Check { get; set; }

    public override RequestSummary Summarize() => CallSummary.Of(this);

    /// <summary>Receives and decodes the next <see cref="Request"/>. Returns false at the end.</summary>
    /// <exception cref="RpcException">The request is malformed or too large.</exception>
    public async ValueTask<bool> ReceiveAsync(CancellationToken cancellationToken)
    {
        if (await transport.ReceiveAsync(cancellationToken) is not { } bytes)
        {
            return false;
        }

        method.Metrics.CountReceived();
        RequestBytes = bytes.Length;
        try
        {
            var items = WireTypeCheck.Check(method.Descriptor.InputType, bytes.Span, depth: 0);
            Memory?.Resize((3L * bytes.Length) + (ItemBytes * items)); // The bytes are copied into the log entry and the log's buffer.
            Request = method.Decode(bytes);
            return true;
        }
        catch (Exception malformed) when (malformed is WireFormatException or InvalidProtocolBufferException)
        {
            throw RpcErrors.Malformed(malformed.Message);
        }
    }

    /// <summary>Reads the requests of a client stream.</summary>
    public async IAsyncEnumerable<TRequest> ReadAllAsync<TRequest>([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        while (await ReceiveAsync(cancellationToken))
        {
            yield return (TRequest)Request!; // Set by ReceiveAsync.
        }
    }

    /// <inheritdoc cref="ICallTransport.SendAsync"/>
    public ValueTask SendAsync(V3Response response)
    {
        if (response.Length > int.MaxValue)
        {
            throw RpcErrors.ResponseTooLarge(response.Length);
        }

        Enter(RequestPhase.Response);
        ResponseBytes += response.Length;
        ResponseKeys += response.KeyCount;
        method.Metrics.CountSent();
        Requester.CountResponse(response.Length);
        response.Threads = Threads;
        response.Requester = Requester;
        response.CancellationToken = CancellationToken;
        return transport.SendAsync(response, CancellationToken);
    }

    /// <inheritdoc cref="ICallTransport.FlushAsync"/>
    public Task FlushAsync() => transport.FlushAsync(CancellationToken);

    /// <summary>Sends one response of a stream and flushes it.</summary>
    public async Task SendAndFlushAsync(IMessage response)
    {
        await SendAsync(new MessageResponse(response));
        await FlushAsync();
    }
}
