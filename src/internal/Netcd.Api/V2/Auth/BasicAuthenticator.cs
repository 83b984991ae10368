using System.Security.Cryptography;
using System.Text;
using Netcd.Api.Audit;
using Netcd.Http;
using Netcd.Http.Requests;
using Netcd.Server.Admission;

namespace Netcd.Api.V2.Auth;

/// <summary>Verifies the Basic credentials of a request, and logs and audits failures. Thread-safe.</summary>
internal sealed class BasicAuthenticator(FailedLoginLogger failedLogins)
{
    private const int StackBytesMax = 512;

    /// <summary>Checks the Authorization header against the users of one API. Completes synchronously for a cached password.</summary>
    public ValueTask<Caller> IdentifyAsync(HttpExchange exchange, PasswordAuthenticator passwords)
    {
        var header = exchange.Header("Authorization"u8);
        var large = header.Length > StackBytesMax ? GC.AllocateUninitializedArray<byte>(header.Length, pinned: true) : [];
        var buffer = header.Length > StackBytesMax ? large : stackalloc byte[StackBytesMax];
        try
        {
            if (!BasicCredentials.TryRead(header, buffer, out var name, out var password))
            {
                failedLogins.LogFailure(exchange.RemoteEndPoint, name: default, LoginStatus.Refused);
                return new ValueTask<Caller>(Caller.Refused);
            }

            var login = passwords.CheckAsync(name, password, exchange, OriginOf, CancellationOf);
            if (!login.IsCompletedSuccessfully)
            {
                return CompleteLoginAsync(exchange, name.ToArray(), login);
            }

            var caller = Caller.Of(login.Result);
            if (caller.User is null)
            {
                RecordFailedLogin(exchange, name, caller.Status);
            }

            return new ValueTask<Caller>(caller);
        }
        finally
        {
            CryptographicOperations.ZeroMemory(buffer);
        }
    }

    private async ValueTask<Caller> CompleteLoginAsync(HttpExchange exchange, byte[] name, ValueTask<LoginResult> login)
    {
        try
        {
            var caller = Caller.Of(await login);
            if (caller.User is null)
            {
                RecordFailedLogin(exchange, name, caller.Status);
            }

            return caller;
        }
        catch (OperationCanceledException)
        {
            // Audit it although the client has disconnected: an attacker who guesses passwords need not wait for responses.
            AuditRejectedUser(exchange, name);
            throw;
        }
    }

    private void RecordFailedLogin(HttpExchange exchange, ReadOnlySpan<byte> name, LoginStatus status)
    {
        failedLogins.LogFailure(exchange.RemoteEndPoint, name, status);
        AuditRejectedUser(exchange, name);
    }

    private static void AuditRejectedUser(HttpExchange exchange, ReadOnlySpan<byte> name)
    {
        if (AuditEntry.Of(exchange) is { } entry)
        {
            entry.RefusedUser = Encoding.UTF8.GetString(name);
        }
    }

    /// <summary>
    /// Returns the token that cancels a password check. Only reads are canceled: a client that sends a write and disconnects still
    /// wants it applied.
    /// </summary>
    private static CancellationToken CancellationOf(HttpExchange exchange) =>
        exchange.Method is RequestMethod.Get or RequestMethod.Head ? exchange.Aborted : CancellationToken.None;

    private static ClientKey OriginOf(HttpExchange exchange) => ClientKey.Of(exchange.RemoteEndPoint);
}
