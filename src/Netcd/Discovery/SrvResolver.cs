using System.Net;
using DnsClient;
using Microsoft.Extensions.Logging;
using Netcd.Host.Ports;

namespace Netcd.Discovery;

/// <summary>Looks up a cluster in the DNS SRV records (RFC 2782) of a domain.</summary>
/// <param name="dns">The DNS client.</param>
/// <param name="domain">The domain to query.</param>
/// <param name="name">The service name suffix that distinguishes clusters in one domain; empty for none.</param>
/// <param name="logger">Logs the records found.</param>
internal sealed class SrvResolver(IDnsQuery dns, string domain, string name, ILogger logger)
{
    private readonly string _suffix = name.Length > 0 ? $"-{name}" : "";

    /// <summary>
    /// Creates a client for this machine's name servers. Without an explicit list, DnsClient may query public servers and leak the
    /// domain.
    /// </summary>
    public static LookupClient CreateDnsClient() => new(new LookupClientOptions(
        NameServer.ResolveNameServersNative() is { Count: > 0 } listed ? [.. listed] : [new NameServer(IPAddress.Loopback)]));

    /// <summary>Returns the URLs of a service, https first. An address that has both kinds of record counts as https.</summary>
    /// <param name="service">"etcd-server" for peer URLs, "etcd-client" for client URLs.</param>
    /// <param name="cancellationToken">Cancels the lookup.</param>
    public async Task<IReadOnlyList<HostUrl>> FindAsync(string service, CancellationToken cancellationToken)
    {
        HostUrl[] found =
        [
            .. await QueryAsync($"_{service}-ssl{_suffix}._tcp.{domain}", "https", cancellationToken),
            .. await QueryAsync($"_{service}{_suffix}._tcp.{domain}", "http", cancellationToken),
        ];
        return [.. found.DistinctBy(url => url.Authority)];
    }

    /// <summary>Returns the error text for a lookup that found no records.</summary>
    public string DescribeNotFound(string service) =>
        $"{domain} has no SRV record for _{service}{_suffix}._tcp or _{service}-ssl{_suffix}._tcp";

    private async Task<HostUrl[]> QueryAsync(string record, string scheme, CancellationToken cancellationToken)
    {
        try
        {
            var response = await dns.QueryAsync(record, QueryType.SRV, cancellationToken: cancellationToken);
            HostUrl[] urls =
            [
                .. response.Answers.SrvRecords().OrderBy(one => one.Priority).ThenByDescending(one => one.Weight)
                    .Select(one => new HostUrl(scheme, one.Target.Value.TrimEnd('.'), one.Port)),
            ];
            foreach (var url in urls)
            {
                HostLog.SrvFound(logger, record, url);
            }

            return urls;
        }
        catch (DnsResponseException failure)
        {
            HostLog.SrvFailed(logger, record, failure.Message);
            return [];
        }
    }
}
