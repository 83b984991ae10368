using System.Net;
using System.Text;

namespace Netcd.TestKit.Network;

/// <summary>Stands in for STS, SSO and the agents of a container and an instance, on the port of an <see cref="S3Mock"/>.</summary>
/// <remarks>Each wants to see <c>test-identity</c>, and names itself in the session token.</remarks>
internal static class RoleIssuerMock
{
    private const string Identity = "test-identity";
    private const string Roles = "/latest/meta-data/iam/security-credentials";

    /// <summary>Returns null if the request is for none of them.</summary>
    public static (int Status, byte[] Body)? Handle(HttpListenerRequest request, string body)
    {
        var (path, expiry) = (request.Url!.AbsolutePath.TrimEnd('/'), DateTimeOffset.UtcNow.AddHours(6));
        var action = body.Contains("WebIdentityToken=", StringComparison.Ordinal) ? "AssumeRoleWithWebIdentity" : "AssumeRole";
        var response = path switch
        {
            "/latest/api/token" => Identity,
            Roles => "role",
            $"{Roles}/role" => Json("instance"),
            "/role" => Json("container"),
            "/federation/credentials" => $$$"""
                {"roleCredentials":{"accessKeyId":"{{{S3Mock.KeyId}}}","secretAccessKey":"test-secret","sessionToken":"sso",
                "expiration":{{{expiry.ToUnixTimeMilliseconds()}}}}}
                """,
            _ when request.HttpMethod == "POST" =>
                $"<{action}Response><{action}Result><Credentials><AccessKeyId>{S3Mock.KeyId}</AccessKeyId>"
                + $"<SecretAccessKey>test-secret</SecretAccessKey><SessionToken>{action}</SessionToken><Expiration>{expiry:s}Z</Expiration>"
                + $"</Credentials></{action}Result></{action}Response>",
            _ => null,
        };
        return response is null ? null
            : $"{request.Headers}{body}{response}".Contains(Identity, StringComparison.Ordinal) ? (200, Encoding.UTF8.GetBytes(response))
            : (403, []);

        string Json(string token) => $$"""
            {"Code":"Success","AccessKeyId":"{{S3Mock.KeyId}}","SecretAccessKey":"test-secret","Token":"{{token}}",
            "Expiration":"{{expiry:s}}Z"}
            """;
    }
}
