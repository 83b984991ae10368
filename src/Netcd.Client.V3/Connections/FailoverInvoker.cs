using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Client.V3.Diagnostics;
using Netcd.SharedSource.Clients;

namespace Netcd.Client.V3.Connections;

/// <summary>Sends requests to one endpoint until it fails, then to the next. Logs in, and again when the token is refused.</summary>
/// <remarks><see cref="RetryRules"/> decides whether a request that has failed is repeated.</remarks>
internal sealed class FailoverInvoker : IDisposable
{
    private const int LoginsPerRequestMax = 5;
    private const int BackoffMsMin = 25;
    private const int BackoffMsMax = 1000;

    private readonly CancellationTokenSource _disposed = new();
    private readonly UserToken _login;

    public FailoverInvoker(NetcdV3ClientOptions options)
    {
        if (options.Endpoints.Count == 0)
        {
            throw new ArgumentException("Endpoints is empty; give the client URL of at least one member.", nameof(options));
        }

        Options = options;
        Logger = options.LoggerFactory?.CreateLogger("Netcd.Client.V3") ?? NullLogger.Instance;
        Timing = new ProbeTiming(options.Time, options.HealthCheckInterval, options.ConnectTimeout);
        Certificates = new ClientTlsSource(
            (options.Authorities, options.AuthoritiesProvider), (options.Certificate, options.Intermediates, options.CertificateProvider))
        {
            OnFailure = failure => V3ClientLog.ReloadFailed(Logger, failure.Message),
        };
        _login = new UserToken(this);
        Probe = new QuorumProbe(_login);
        Endpoints = new EndpointRotation(this);
    }

    public NetcdV3ClientOptions Options { get; }

    public ILogger Logger { get; }

    public ProbeTiming Timing { get; }

    public ClientTlsSource Certificates { get; }

    public QuorumProbe Probe { get; }

    public EndpointRotation Endpoints { get; }

    /// <summary>Canceled when the client is disposed.</summary>
    public CancellationToken Disposed => _disposed.Token;

    public Task<T> UnaryAsync<T>(string service, string name, IMessage request, RpcPolicy policy, CancellationToken cancellationToken)
        where T : class, IMessage<T>, new()
    {
        Probe.NoteKeyOf(request);
        return InvokeAsync(name, (attempt, token) => attempt.UnaryAsync<T>(service, name, request, token), policy, cancellationToken);
    }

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
                : _login.LastFailure is { } login ? $"; the last login has failed: {login}"
                : "";
            var failure = new NetcdV3Exception(
                StatusCode.DeadlineExceeded,
                string.Create(CultureInfo.InvariantCulture, $"no response within {limit.TotalSeconds:0.###} s{reason}"),
                history.LastFailure)
            {
                Endpoint = history.Channel.Endpoint,
                MayHaveBeenApplied = history.MayHaveBeenApplied,
            };

            // A read is slow by itself if its member has served others meanwhile.
            if (!policy.IsIdempotent || history.Channel.Monitor.Proofs == history.ProofsBefore)
            {
                Endpoints.MoveOnFrom(history.Channel);
            }

            Report(history.Channel, failure);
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

    /// <summary>Leaves a channel whose member has failed its health check.</summary>
    public void Leave(EndpointChannel channel, EndpointChannel alternative)
    {
        Endpoints.Leave(channel, alternative);
        var serving = alternative.Endpoint == channel.Endpoint ? "a new connection" : alternative.Name;
        var reason = $"the member serves no linearizable read, but {serving} does";
        Report(channel, new NetcdV3Exception(StatusCode.Unavailable, reason) { Endpoint = channel.Endpoint });
    }

    public void Dispose()
    {
        _disposed.Cancel(); // Not disposed: requests in progress still link to it.
        Endpoints.Dispose();
        Certificates.Dispose();
    }

    private async Task<T> RetryAsync<T>(
        Func<RpcAttempt, CancellationToken, Task<T>> send, RpcPolicy policy, AttemptHistory history, CancellationToken cancellationToken)
    {
        var (logins, failures, unfitMembers) = (0, 0, 0);
        var token = policy.IsLogin ? "" : _login.Token ?? await RenewTokenAsync(refused: null, policy, history, cancellationToken)
            .ConfigureAwait(false);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var channel = history.Channel = Endpoints.Current;
            history.ProofsBefore = channel.Monitor.Proofs;
            var call = new MonitoredCall(policy.IsLongRunning ? null : channel.Monitor, policy.IsIdempotent, cancellationToken);
            var attempt = new RpcAttempt(channel, token, policy.RequiresLeader, call);
            RpcException failure;
            try
            {
                var response = await send(attempt, call.Token).ConfigureAwait(false);
                call.IsAnswered = true;
                if (channel.Record(isFailing: false))
                {
                    V3ClientLog.EndpointRecovered(Logger, channel.Name);
                }

                return response;
            }
            catch (RpcException caught)
            {
                call.IsAnswered = !RetryRules.IsTransient(caught.Status);
                failure = call is { IsAborted: true, IsAnswered: false }
                    ? new RpcException(new Status(StatusCode.Unavailable, MonitoredCall.Reason))
                    : caught;
            }
            finally
            {
                call.Dispose();
            }

            var detail = failure.Status.Detail;
            var delivery = !call.Abandon() ? Delivery.Unsent : attempt.HasResponse ? Delivery.Executed : Delivery.Sent;
            var verdict = RetryRules.Classify(failure.Status, policy, delivery, hasPasswordProvider: Options.PasswordProvider is not null);
            history.MayHaveBeenApplied = verdict.MayHaveBeenApplied;
            cancellationToken.ThrowIfCancellationRequested();
            if (!policy.IsLogin && Options.UserName is not null && UserToken.IsTokenRefused(detail, token)
                && logins++ < LoginsPerRequestMax)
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
                verdict.IsTransient && cause is not null ? StatusCode.Unavailable : failure.StatusCode,
                cause?.GetBaseException().Message ?? detail,
                cause)
            {
                Endpoint = channel.Endpoint,
                MayHaveBeenApplied = history.MayHaveBeenApplied,
                Reason = failure.Trailers.GetValue(UnaryGrpcCall.ReasonTrailer),
            };
            if (verdict.IsTransient)
            {
                // The monitor has chosen the next endpoint, or has found that this one serves under a new leader.
                if (!call.IsAborted)
                {
                    Endpoints.MoveOnFrom(channel);
                }

                Report(channel, history.LastFailure);
            }

            if (verdict.Retry == RetryLimit.Never || (verdict.Retry == RetryLimit.OncePerMember && ++unfitMembers >= Endpoints.Count))
            {
                throw history.LastFailure;
            }

            if (Endpoints.Count is var endpoints && ++failures % endpoints == 0)
            {
                await BackOffAsync((failures / endpoints) - 1, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private Task<string> RenewTokenAsync(string? refused, RpcPolicy policy, AttemptHistory history, CancellationToken cancellationToken)
    {
        var login = RpcPolicy.Read with
        {
            IsLogin = true,
            RequiresLeader = policy.RequiresLeader,
            RetriesMemberFaults = policy.RetriesMemberFaults,
        };
        return _login.RenewAsync(refused, send => RetryAsync(send, login, history, cancellationToken), cancellationToken);
    }

    private void Report(EndpointChannel channel, NetcdV3Exception failure)
    {
        var level = channel.Record(isFailing: true) ? LogLevel.Warning : LogLevel.Debug;
        V3ClientLog.EndpointFailed(Logger, level, channel.Name, failure.Message);
        V3Instruments.EndpointFailures.Add(1, V3Instruments.TagsOf(channel.Endpoint));
        Options.OnTransientFailure?.Invoke(failure);
    }

    private sealed class AttemptHistory
    {
        public required EndpointChannel Channel { get; set; }

        public long ProofsBefore { get; set; }

        public NetcdV3Exception? LastFailure { get; set; }

        public bool MayHaveBeenApplied { get; set; }
    }
}
