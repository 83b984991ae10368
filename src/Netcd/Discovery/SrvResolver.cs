using System.Net;
using Microsoft.Extensions.Logging;
using Netcd.Host.Ports;
using Netcd.Srv;

namespace Netcd.Discovery;

/// <summary>Turns the SRV records of a domain into URLs, and logs them.</summary>
/// <param name="dns">The resolver.</param>
/// <param name="domain">The domain to query.</param>
/// <param name="name">The service name suffix that distinguishes clusters in one domain; empty for none.</param>
/// <param name="logger">Logs the records found.</param>
internal sealed class SrvResolver(DnsResolver dns, string domain, string name, ILogger logger)
{
    private readonly SrvLookup _lookup = new(dns, domain, name);
    private readonly string _domain = domain;

    /// <summary>Returns the URLs of a service, https first. An address that has both kinds of record counts as https.</summary>
    /// <param name="service">"etcd-server" for peer URLs, "etcd-client" for client URLs.</param>
    /// <param name="cancellationToken">Cancels the lookup.</param>
    public async Task<IReadOnlyList<HostUrl>> FindAsync(string service, CancellationToken cancellationToken)
    {
        HostUrl[] found =
        [
            .. UrlsOf(await _lookup.QueryAsync(service, isSecure: true, cancellationToken), "https"),
            .. UrlsOf(await _lookup.QueryAsync(service, isSecure: false, cancellationToken), "http"),
        ];
        return [.. found.DistinctBy(url => url.Authority)];
    }

    /// <summary>Returns the error text for a lookup that found no records.</summary>
    public string DescribeNotFound(string service) =>
        $"{_domain} has no SRV record for {_lookup.NameOf(service, isSecure: false)} or {_lookup.NameOf(service, isSecure: true)}";

    private HostUrl[] UrlsOf(SrvResult result, string scheme)
    {
        if (result is { HasFailed: true, Problem: { } problem })
        {
            HostLog.SrvFailed(logger, result.Name, problem);
        }

        HostUrl[] urls = [.. result.Targets.Select(target => new HostUrl(scheme, target.Host, target.Port))];
        foreach (var url in urls)
        {
            HostLog.SrvFound(logger, result.Name, url);
        }

        return urls;
    }
}
