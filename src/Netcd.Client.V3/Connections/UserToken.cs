using System.Diagnostics.CodeAnalysis;
using Grpc.Core;
using Netcd.Client.V3.Diagnostics;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Connections;

/// <summary>The token of a client's user. One request logs in for all. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class UserToken(FailoverInvoker invoker)
{
    /// <summary>The password was refused.</summary>
    public const string LoginFailed = "etcdserver: authentication failed, invalid user ID or password";

    private readonly SemaphoreSlim _lock = new(initialCount: 1);
    private volatile string? _token;
    private volatile string? _lastFailure;
    private string? _refusedForProbe;

    /// <summary>Null before the first login; empty without a user, or if authentication was disabled at the last login.</summary>
    public string? Token => invoker.Options.UserName is null ? invoker.Options.Token ?? "" : _token;

    /// <summary>Why the last login has failed, for the requests that wait for it; null if it has succeeded.</summary>
    public string? LastFailure => _lastFailure;

    /// <summary>An etcd logs each use of a refused token, so probes do not repeat one.</summary>
    public string TokenForProbes => Token is { } token && token != Volatile.Read(ref _refusedForProbe) ? token : "";

    public static bool IsTokenRefused(string detail, string token) =>
        detail is V3Errors.InvalidToken or V3Errors.OldAuthRevision || (detail == V3Errors.UserEmpty && token.Length == 0);

    /// <summary>Logs in, unless a concurrent request has already replaced the refused token.</summary>
    /// <param name="refused">The token that a member has refused; null before the first login.</param>
    /// <param name="retry">Makes the attempts.</param>
    /// <param name="cancellationToken">Ends the wait for another login.</param>
    public async Task<string> RenewAsync(
        string? refused, Func<Func<RpcAttempt, CancellationToken, Task<string>>, Task<string>> retry, CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return _token is { } current && current != refused ? current : _token = await retry(AuthenticateAsync).ConfigureAwait(false);
        }
        finally
        {
            _lock.Release();
        }
    }

    /// <summary>Logs in again in the background, once for each token: a client that only watches makes no other request.</summary>
    public void OnProbeRefused(string detail, string token)
    {
        if (token.Length > 0 && IsTokenRefused(detail, token) && Interlocked.Exchange(ref _refusedForProbe, token) != token
            && invoker.Options.UserName is not null)
        {
            _ = TryReplaceAsync(token, detail);
        }
    }

    private async Task TryReplaceAsync(string refused, string detail)
    {
        var replacing = invoker.InvokeAsync(
            "Authenticate",
            (attempt, _) => attempt.Token == refused
                ? throw new RpcException(new Status(StatusCode.Unauthenticated, detail))
                : Task.FromResult(true),
            RpcPolicy.Read with { RequiresLeader = true },
            CancellationToken.None);
        await ((Task)replacing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<string> AuthenticateAsync(RpcAttempt attempt, CancellationToken cancellationToken)
    {
        var user = invoker.Options.UserName!; // Only a client with a user logs in.
        try
        {
            var password = await GetPasswordAsync(cancellationToken).ConfigureAwait(false);
            var request = new AuthenticateRequest { Name = user, Password = password };
            var response = await attempt.UnaryAsync<AuthenticateResponse>("etcdserverpb.Auth", "Authenticate", request, cancellationToken)
                .ConfigureAwait(false);
            V3ClientLog.LoggedIn(invoker.Logger, user);
            _lastFailure = null;
            return response.Token;
        }
        catch (RpcException failure) when (failure.Status.Detail == V3Errors.AuthNotEnabled)
        {
            _lastFailure = null;
            return "";
        }
        catch (RpcException failure) when (!cancellationToken.IsCancellationRequested)
        {
            _lastFailure = failure.Status.Detail;
            throw;
        }
    }

    /// <summary>A failure of the provider is transient, so that sessions and watches outlast it.</summary>
    private async Task<string> GetPasswordAsync(CancellationToken cancellationToken)
    {
        if (invoker.Options.PasswordProvider is not { } provider)
        {
            return invoker.Options.Password ?? "";
        }

        try
        {
            return await provider(cancellationToken).AsTask().WaitAsync(cancellationToken).ConfigureAwait(false) ?? "";
        }
        catch (Exception failure)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, $"PasswordProvider has failed: {failure.Message}"));
        }
    }
}
