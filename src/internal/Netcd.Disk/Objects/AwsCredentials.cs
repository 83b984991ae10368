using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Disk.Objects;

/// <summary>A key of AWS, which signs requests.</summary>
/// <param name="KeyId">The access key ID.</param>
/// <param name="Secret">The secret access key.</param>
/// <param name="Token">The session token of a role, or null.</param>
internal sealed record AwsCredentials(string KeyId, string Secret, string? Token)
{
    /// <summary>Adds the headers of Signature Version 4 to a request to S3.</summary>
    /// <param name="request">Its path and query must be encoded, and its parameters sorted, as the signature requires.</param>
    /// <param name="body">The request's content.</param>
    /// <param name="region">The region of the bucket.</param>
    /// <param name="now">The current time.</param>
    public void Sign(HttpRequestMessage request, ReadOnlySpan<byte> body, string region, DateTimeOffset now)
    {
        var url = request.RequestUri!; // Every request has one.
        var (time, bodyHash) = (now.UtcDateTime.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture), HashOf(body));
        List<(string Name, string Value)> headers = [("host", url.Authority), ("x-amz-content-sha256", bodyHash), ("x-amz-date", time)];
        if (Token is not null)
        {
            headers.Add(("x-amz-security-token", Token));
        }

        var (names, scope) = (string.Join(';', headers.Select(static header => header.Name)), $"{time[..8]}/{region}/s3/aws4_request");
        var canonical = $"{request.Method}\n{url.AbsolutePath}\n{url.Query.TrimStart('?')}\n"
            + $"{string.Concat(headers.Select(static header => $"{header.Name}:{header.Value}\n"))}\n{names}\n{bodyHash}";
        var signature = scope.Split('/').Append($"AWS4-HMAC-SHA256\n{time}\n{scope}\n{HashOf(Encoding.UTF8.GetBytes(canonical))}")
            .Aggregate(
                Encoding.UTF8.GetBytes($"AWS4{Secret}"), static (key, text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text)));
        headers.Add((
            "Authorization",
            $"AWS4-HMAC-SHA256 Credential={KeyId}/{scope}, SignedHeaders={names}, Signature={Convert.ToHexStringLower(signature)}"));
        headers.Skip(1).ToList().ForEach(header => request.Headers.TryAddWithoutValidation(header.Name, header.Value));
    }

    /// <summary>Leaves out the secrets.</summary>
    public override string ToString() => KeyId;

    private static string HashOf(ReadOnlySpan<byte> data) => Convert.ToHexStringLower(SHA256.HashData(data));
}
