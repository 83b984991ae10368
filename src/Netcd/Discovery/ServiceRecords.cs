using System.Net;
using DnsClient;
using Microsoft.Extensions.Logging;
using Netcd.Host.Ports;

namespace Netcd.Discovery;

/// <summary>Asks DNS where a cluster is: the SRV records (RFC 2782) of a domain.</summary>
/// <param name="dns">The name servers.</param>
/// <param name="domain">Whose records count.</param>
/// <param name="name">Tells several clusters of a domain apart; empty for none.</param>
/// <param name="logger">Told what was found.</param>
internal sealed class ServiceRecords(IDnsQuery dns, string domain, string name, ILogger logger)
{
    private readonly string _suffix = name.Length > 0 ? $"-{name}" : "";

    /// <summary>The name servers of this machine. Without this list DnsClient may ask public ones, which are told the domain.</summary>
    public static LookupClient Resolver() => new(new LookupClientOptions(
        NameServer.ResolveNameServersNative() is { Count: > 0 } listed ? [.. listed] : [new NameServer(IPAddress.Loopback)]));

    /// <summary>The places of a service, those with TLS first; a place that has records of both kinds is one with TLS.</summary>
    /// <param name="service">"etcd-server" for peer URLs, "etcd-client" for client URLs.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async Task<IReadOnlyList<HostUrl>> FindAsync(string service, CancellationToken cancellationToken)
    {
        HostUrl[] found =
        [
            .. await AskAsync($"_{service}-ssl{_suffix}._tcp.{domain}", "https", cancellationToken),
            .. await AskAsync($"_{service}{_suffix}._tcp.{domain}", "http", cancellationToken),
        ];
        return [.. found.DistinctBy(place => place.Authority)];
    }

    /// <summary>What was asked for, when nothing was found.</summary>
    public string Describe(string service) => $"{domain} has no SRV record for _{service}{_suffix}._tcp or _{service}-ssl{_suffix}._tcp";

    private async Task<HostUrl[]> AskAsync(string record, string scheme, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await dns.QueryAsync(record, QueryType.SRV, cancellationToken: cancellationToken);
            HostUrl[] places =
            [
                .. answer.Answers.SrvRecords().OrderBy(one => one.Priority).ThenByDescending(one => one.Weight)
                    .Select(one => new HostUrl(scheme, one.Target.Value.TrimEnd('.'), one.Port)),
            ];
            foreach (var place in places)
            {
                Log.SrvFound(logger, record, place);
            }

            return places;
        }
        catch (DnsResponseException failure)
        {
            Log.SrvFailed(logger, record, failure.Message);
            return [];
        }
    }
}
