using System.Text;

namespace Netcd.TestKit.RawHttp;

/// <summary>Builds requests with HTTP Basic authentication.</summary>
public static class BasicAuth
{
    /// <summary>Returns the Authorization header for <c>name:password</c>.</summary>
    public static (string Name, string Value) Header(string login) =>
        ("Authorization", $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(login))}");

    /// <summary>Builds a request with optional credentials.</summary>
    /// <param name="method">The method.</param>
    /// <param name="target">The path and query.</param>
    /// <param name="login">The credentials as <c>name:password</c>, or empty for none.</param>
    /// <param name="body">JSON if it starts with a brace, otherwise a form; null for none.</param>
    public static RawRequest Request(string method, string target, string login, string? body = null)
    {
        List<(string Name, string Value)> headers = [];
        if (login.Length > 0)
        {
            headers.Add(Header(login));
        }

        if (body is not null)
        {
            headers.Add(("Content-Type", body.StartsWith('{') ? "application/json" : RawRequest.Form));
        }

        return RawRequest.Create(method, target, headers, body);
    }
}
