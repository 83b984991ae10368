using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Client.V3.Diagnostics;
using Netcd.Client.V3.Messages;
using Netcd.SharedSource.X509;

namespace Netcd.Client.V3.Connections;

/// <summary>Sends requests to one endpoint until it fails, then to the next. Logs in, and again when the token is refused.</summary>
/// <remarks>A write is repeated only if it was not sent, or if the member refused it before it could be applied.</remarks>
internal sealed class FailoverInvoker : IDisposable
{
    private const int LoginsPerRequestMax = 5;
    private const int BackoffMsMin = 25;
    private const int BackoffMsMax = 1000;

    /// <summary>etcd sends this with the status Unknown when its leader is being deposed, or has not taken over the leases yet.</summary>
    private const string NotPrimaryLessor = "not a primary lessor";

    private readonly TlsClientCertificate? _certificate;
    private readonly CancellationTokenSource _disposed = new();
    private readonly SemaphoreSlim _loginLock = new(initialCount: 1);

    /// <summary>Null before the first login; empty if authentication was disabled at the last one.</summary>
    private volatile string? _token;

    public FailoverInvoker(NetcdV3ClientOptions options)
    {
        if (options.Endpoints.Count == 0)
        {
            throw new ArgumentException("Endpoints is empty; give the client URL of at least one member.", nameof(options));
        }

        Options = options;
        Logger = options.LoggerFactory?.CreateLogger("Netcd.Client.V3") ?? NullLogger.Instance;
        _certificate = TlsClientCertificate.Of(options.Certificate, options.Intermediates, nameof(options));
        Endpoints = new EndpointRotation(options, _certificate?.Context);
    }

    public NetcdV3ClientOptions Options { get; }

    public ILogger Logger { get; }

    public EndpointRotation Endpoints { get; }

    /// <summary>Canceled when the client is disposed.</summary>
    public CancellationToken Disposed => _disposed.Token;

    /// <summary>Returns whether the failure came from the connection or from a member that cannot serve now.</summary>
    public static bool IsTransient(RpcException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.Cancelled or StatusCode.DeadlineExceeded
        || failure.Status.DebugException is HttpRequestException or IOException or OperationCanceledException or ObjectDisposedException
        || failure.Status.Detail.Contains(NotPrimaryLessor, StringComparison.Ordinal);

    /// <summary>Returns whether the member failed or is overloaded, as opposed to refusing the request or its user.</summary>
    public static bool IsMemberFault(RpcException failure) =>
        failure.StatusCode is StatusCode.Unknown or StatusCode.Internal or StatusCode.ResourceExhausted;

    public Task<T> UnaryAsync<T>(string service, string name, IMessage request, RpcPolicy policy, CancellationToken cancellationToken)
        where T : class, IMessage<T>, new() =>
        InvokeAsync(name, (attempt, token) => attempt.UnaryAsync<T>(service, name, request, token), policy, cancellationToken);

    public Task LoginAsync(CancellationToken cancellationToken) =>
        InvokeAsync("Authenticate", static (_, _) => Task.FromResult(true), RpcPolicy.Read, cancellationToken);

    /// <summary>Makes attempts until one succeeds, a retry is unsafe or useless, or the timeout expires.</summary>
    public async Task<T> InvokeAsync<T>(
        string method, Func<RpcAttempt, CancellationToken, Task<T>> send, RpcPolicy policy, CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, typeof(NetcdV3Client));
        var limit = policy.Timeout ?? Options.RequestTimeout;
        using var timeout = new CancellationTokenSource(limit, Options.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _disposed.Token, cancellationToken);
        var history = new AttemptHistory { Channel = Endpoints.Current };
        var measurement = RequestMeasurement.Start(method);
        var outcome = StatusCode.Cancelled;
        try
        {
            var response = await RetryAsync(send, policy, history, linked.Token).ConfigureAwait(false);
            outcome = StatusCode.OK;
            return response;
        }
        catch (NetcdV3Exception failure)
        {
            outcome = failure.Status;
            throw;
        }
        catch (OperationCanceledException) when (linked.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, typeof(NetcdV3Client));
            outcome = StatusCode.DeadlineExceeded;
            var reason = history.LastFailure is { Endpoint: { } at } last
                ? $"; last failure at {EndpointChannel.NameOf(at)}: {last.Message}"
                : "";
            var failure = new NetcdV3Exception(
                StatusCode.DeadlineExceeded,
                string.Create(CultureInfo.InvariantCulture, $"no response within {limit.TotalSeconds:0.###} s{reason}"),
                history.LastFailure)
            {
                Endpoint = history.Channel.Endpoint,
                MayHaveBeenApplied = history.MayHaveBeenApplied,
            };
            FailOver(history.Channel, failure);
            throw failure;
        }
        finally
        {
            measurement.Stop(history.Channel.Endpoint, outcome);
        }
    }

    /// <summary>Waits before a retry: exponential backoff with jitter of up to 50%.</summary>
    public Task BackOffAsync(int round, CancellationToken cancellationToken)
    {
        var ms = Math.Min(BackoffMsMin * Math.Pow(2, round), BackoffMsMax) * (1 - (Random.Shared.NextDouble() / 2));
        return Task.Delay(TimeSpan.FromMilliseconds(ms), Options.Time, cancellationToken);
    }

    public void Dispose()
    {
        _disposed.Cancel(); // Not disposed: requests in progress still link to it.
        Endpoints.Dispose();
        _certificate?.Dispose();
    }

    private async Task<T> RetryAsync<T>(
        Func<RpcAttempt, CancellationToken, Task<T>> send, RpcPolicy policy, AttemptHistory history, CancellationToken cancellationToken)
    {
        var (logins, failures, learners) = (0, 0, 0);
        var token = policy.IsLogin || Options.UserName is null
            ? Options.Token ?? ""
            : _token ?? await RenewTokenAsync(refused: null, policy, history, cancellationToken).ConfigureAwait(false);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var channel = history.Channel = Endpoints.Current;
            var attempt = new RpcAttempt(channel, token, policy.RequiresLeader);
            RpcException failure;
            try
            {
                var response = await send(attempt, cancellationToken).ConfigureAwait(false);
                if (channel.Record(isFailing: false))
                {
                    V3ClientLog.EndpointRecovered(Logger, channel.Name);
                }

                return response;
            }
            catch (RpcException caught)
            {
                failure = caught;
            }

            var (wasSent, detail) = (attempt.Abandon(), failure.Status.Detail);
            var isLearner = detail == V3Errors.Learner;
            var isTransient = IsTransient(failure) || isLearner || (policy.RetriesMemberFaults && IsMemberFault(failure));
            var isUnknown = attempt.HasResponse || MayFollowWrite(failure.Status);
            var isRefused = isLearner || (policy.RequiresLeader && detail == V3Errors.NoLeader);
            history.MayHaveBeenApplied = wasSent && !policy.IsIdempotent && !isRefused && (isTransient || isUnknown);
            cancellationToken.ThrowIfCancellationRequested();
            if (!policy.IsLogin && Options.UserName is not null && IsTokenRefused(detail, token) && logins++ < LoginsPerRequestMax)
            {
                token = await RenewTokenAsync(token, policy, history, cancellationToken).ConfigureAwait(false);
                continue;
            }

            // A user that is named by its certificate has no token, but its request can still race with a change of users or roles.
            if (Options is { UserName: null, Token: null } && detail == V3Errors.OldAuthRevision && logins++ < LoginsPerRequestMax)
            {
                continue;
            }

            var cause = failure.Status.DebugException;
            history.LastFailure = new NetcdV3Exception(
                isTransient && cause is not null ? StatusCode.Unavailable : failure.StatusCode,
                cause?.GetBaseException().Message ?? detail,
                cause)
            {
                Endpoint = channel.Endpoint,
                MayHaveBeenApplied = history.MayHaveBeenApplied,
                Reason = failure.Trailers.GetValue(UnaryGrpcCall.ReasonTrailer),
            };
            if (isTransient)
            {
                FailOver(history.Channel, history.LastFailure);
            }

            if (!isTransient || history.MayHaveBeenApplied || (isLearner && ++learners >= Endpoints.Count)
                || (policy.FailsWithoutLeader && detail == V3Errors.NoLeader))
            {
                throw history.LastFailure;
            }

            if (Endpoints.Count is var endpoints && ++failures % endpoints == 0)
            {
                await BackOffAsync((failures / endpoints) - 1, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Logs in, unless a concurrent request has already replaced the refused token.</summary>
    private async Task<string> RenewTokenAsync(
        string? refused, RpcPolicy policy, AttemptHistory history, CancellationToken cancellationToken)
    {
        await _loginLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_token is { } current && current != refused)
            {
                return current;
            }

            var request = new AuthenticateRequest { Name = Options.UserName, Password = Options.Password ?? "" };
            var response = await RetryAsync(
                (attempt, token) => attempt.UnaryAsync<AuthenticateResponse>("etcdserverpb.Auth", "Authenticate", request, token),
                RpcPolicy.Read with { IsLogin = true, RetriesMemberFaults = policy.RetriesMemberFaults },
                history,
                cancellationToken).ConfigureAwait(false);
            V3ClientLog.LoggedIn(Logger, Options.UserName!);
            return _token = response.Token;
        }
        catch (NetcdV3Exception failure) when (failure.Message == V3Errors.AuthNotEnabled)
        {
            history.LastFailure = null;
            return _token = "";
        }
        finally
        {
            _loginLock.Release();
        }
    }

    /// <summary>Whether a member may send this error after it has applied the write.</summary>
    private static bool MayFollowWrite(Status status) => status.StatusCode switch
    {
        StatusCode.Unknown or StatusCode.Internal => true,

        // An etcd applies the put that exceeds its quota. The other two are responses that are too large.
        StatusCode.ResourceExhausted => status.Detail == "etcdserver: mvcc: database space exceeded"
            || status.Detail.Contains("trying to send message larger than max", StringComparison.Ordinal)
            || status.Detail.Contains("its writes were applied", StringComparison.Ordinal),

        // A value for the response could not be read.
        StatusCode.DataLoss => status.Detail != "etcdserver: corrupt cluster",
        _ => false,
    };

    private static bool IsTokenRefused(string detail, string token) =>
        detail is V3Errors.InvalidToken or V3Errors.OldAuthRevision || (detail == V3Errors.UserEmpty && token.Length == 0);

    /// <summary>Reports a transient failure, and moves on from its endpoint unless a concurrent request already has.</summary>
    private void FailOver(EndpointChannel channel, NetcdV3Exception failure)
    {
        Endpoints.MoveOnFrom(channel);
        var level = channel.Record(isFailing: true) ? LogLevel.Warning : LogLevel.Debug;
        V3ClientLog.EndpointFailed(Logger, level, channel.Name, failure.Message);
        V3Instruments.EndpointFailures.Add(1, V3Instruments.TagsOf(channel.Endpoint));
        Options.OnTransientFailure?.Invoke(failure);
    }

    private sealed class AttemptHistory
    {
        public required EndpointChannel Channel { get; set; }

        public NetcdV3Exception? LastFailure { get; set; }

        public bool MayHaveBeenApplied { get; set; }
    }
}
