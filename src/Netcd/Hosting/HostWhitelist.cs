using System.Globalization;
using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.Hosting;

/// <summary>
/// Serves plain HTTP requests only if their Host header is in --host-whitelist. Protects against DNS rebinding (CVE-2018-5702), where a
/// web page's own name is made to resolve to this server.
/// </summary>
internal sealed class HostWhitelist(
    IReadOnlyCollection<string> hosts, IHttpHandler inner, IRejectedConnectionListener refusals) : IHttpHandler
{
    public const string Wildcard = "*";

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.IsTls)
        {
            return inner.HandleAsync(exchange);
        }

        var host = WithoutPort(Encoding.UTF8.GetString(exchange.Host));
        if (hosts.Contains(host))
        {
            return inner.HandleAsync(exchange);
        }

        refusals.OnRejected(new RejectedConnection(exchange.RemoteEndPoint, "http: --host-whitelist does not have its host")
        {
            ServerName = host,
        });
        TextPage.Write(exchange, statusCode: 421, Encoding.UTF8.GetBytes(string.Create(
            CultureInfo.InvariantCulture,
            $"""

            etcd received your request, but the Host header was unrecognized.

            To fix this, choose one of the following options:
            - Enable TLS, then any HTTPS request will be allowed.
            - Add the hostname you want to use to the whitelist in settings.
              - e.g. etcd --host-whitelist "{host}"

            This requirement has been added to help prevent "DNS Rebinding" attacks (CVE-2018-5702).

            """)));
        return ValueTask.CompletedTask;
    }

    /// <summary>Strips the port as Go does: a host without a port is left unchanged, including its brackets.</summary>
    private static string WithoutPort(string host)
    {
        var colon = host.LastIndexOf(':');
        if (host.StartsWith('['))
        {
            var end = host.IndexOf(']', StringComparison.Ordinal);
            return end >= 0 && colon == end + 1 ? host[1..end] : host;
        }

        return colon >= 0 && host.IndexOf(':', StringComparison.Ordinal) == colon ? host[..colon] : host;
    }
}
