using System.Buffers;
using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Netcd.Server.Admission;

namespace Netcd.Api.V3.Auth;

/// <summary>Issues and verifies JSON Web Tokens with etcd's claims: <c>exp</c>, <c>revision</c> and <c>username</c>. Thread-safe.</summary>
/// <remarks>
/// They name v3 users only. One more claim, which etcd ignores, binds a token to its user's password. A verified token is cached, so only
/// its first request pays for the signature.
/// </remarks>
internal sealed class JwtTokens(JwtKey key, TimeProvider time)
{
    private const int CachedTokensMax = 10_000;
    private const string PasswordClaim = "netcdPasswordDigest";

    private readonly string _header = Base64Url.EncodeToString(Encoding.ASCII.GetBytes($$"""{"alg":"{{key.Algorithm}}","typ":"JWT"}"""));
    private readonly ConcurrentDictionary<string, Claims> _cache = new(StringComparer.Ordinal);

    public bool CanIssue => key.CanSign;

    public string Issue(string user, string passwordHash, ulong authRevision, TimeSpan ttl)
    {
        var claims = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(claims))
        {
            json.WriteStartObject();
            json.WriteNumber("exp", (time.GetUtcNow() + ttl).ToUnixTimeSeconds());
            json.WriteNumber("revision", authRevision);
            json.WriteString("username", user);
            json.WriteString(PasswordClaim, PasswordHash.DigestSalt(passwordHash));
            json.WriteEndObject();
        }

        var signed = $"{_header}.{Base64Url.EncodeToString(claims.WrittenSpan)}";
        return $"{signed}.{Base64Url.EncodeToString(key.Sign(Encoding.ASCII.GetBytes(signed)))}";
    }

    /// <summary>Returns whom a token names. Null if it is malformed, forged, expired or not valid yet.</summary>
    public Principal? Verify(string token)
    {
        if (!_cache.TryGetValue(token, out var claims) && (claims = Decode(token)) is not null)
        {
            if (_cache.Count >= CachedTokensMax)
            {
                _cache.Clear();
            }

            _cache[token] = claims;
        }

        var now = time.GetUtcNow().ToUnixTimeSeconds();
        return claims is not null && now >= claims.NotBefore && now < claims.ExpiresAt ? claims.Principal : null;
    }

    private static double ReadTime(JsonElement claims, string name, double absent) =>
        claims.TryGetProperty(name, out var seconds) ? seconds.GetDouble() : absent;

    /// <summary>Checks the signature before it parses anything.</summary>
    private Claims? Decode(string token)
    {
        if (token.Split('.', count: 4) is not [var headerText, var claimsText, var signatureText])
        {
            return null;
        }

        try
        {
            // Accept one spelling of a signature, so that the variants of one token cannot fill the cache.
            var signature = Base64Url.DecodeFromChars(signatureText);
            if (Base64Url.EncodeToString(signature) != signatureText
                || !key.Verify(Encoding.Latin1.GetBytes($"{headerText}.{claimsText}"), signature))
            {
                return null;
            }

            using var header = JsonDocument.Parse(Base64Url.DecodeFromChars(headerText));
            using var body = JsonDocument.Parse(Base64Url.DecodeFromChars(claimsText));
            var claims = body.RootElement;
            return header.RootElement.GetProperty("alg").ValueEquals(key.Algorithm)
                && claims.GetProperty("username").GetString() is { } user
                    ? new Claims(
                        new Principal(user, ulong.CreateSaturating(claims.GetProperty("revision").GetDouble()))
                        {
                            PasswordDigest = claims.TryGetProperty(PasswordClaim, out var digest) ? digest.GetString() : null,
                        },
                        Math.Max(ReadTime(claims, "nbf", absent: double.MinValue), ReadTime(claims, "iat", absent: double.MinValue)),
                        ReadTime(claims, "exp", absent: double.MaxValue))
                    : null;
        }
        catch (Exception error) when (error is FormatException or JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }

    private sealed record Claims(Principal Principal, double NotBefore, double ExpiresAt);
}
