using System.Net.Http.Headers;
using System.Text;

namespace Netcd.Client.Connections;

/// <summary>The HTTP Basic authorization header for a user name and password (RFC 7617).</summary>
internal sealed class BasicAuthHeader(string name, string password)
{
    public AuthenticationHeaderValue Header { get; } =
        new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{name}:{password}")));
}
