using System.Net.Http.Headers;
using System.Text;

namespace Netcd.Client.Connections;

/// <summary>The HTTP Basic authorization header of a client's user (RFC 7617). Thread-safe.</summary>
internal sealed class BasicAuthHeader(string name, string? password, Func<CancellationToken, ValueTask<string>>? provider)
{
    private volatile AuthenticationHeaderValue? _header = provider is null ? Encode(name, password) : null;

    /// <summary>Returns the header. Asks the provider at first, and after a refusal that no other request has handled.</summary>
    /// <exception cref="HttpRequestException">The provider has failed. Nothing was sent, so that counts as a failed connection.</exception>
    public async ValueTask<AuthenticationHeaderValue> GetAsync(AuthenticationHeaderValue? refused, CancellationToken cancellationToken)
    {
        if (_header is { } known && (provider is null || !known.Equals(refused)))
        {
            return known;
        }

        try
        {
            return _header = Encode(name, await provider!(cancellationToken).AsTask().WaitAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, $"PasswordProvider has failed: {failure.Message}", failure);
        }
    }

    private static AuthenticationHeaderValue Encode(string name, string? password) =>
        new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{name}:{password}")));
}
