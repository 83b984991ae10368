using System.Net;
using DnsClient;

namespace Netcd.Srv;

/// <summary>Looks up a cluster in the DNS SRV records (RFC 2782) of a domain, under etcd's names.</summary>
/// <param name="dns">The DNS client.</param>
/// <param name="domain">The domain to query.</param>
/// <param name="clusterName">Distinguishes clusters in one domain; empty for none.</param>
public sealed class SrvLookup(IDnsQuery dns, string domain, string clusterName)
{
    /// <summary>
    /// Creates a client for this machine's name servers. Without an explicit list, DnsClient may query public servers and leak the
    /// domain.
    /// </summary>
    public static LookupClient CreateDnsClient() => new(new LookupClientOptions(
        NameServer.ResolveNameServersNative() is { Count: > 0 } listed ? [.. listed] : [new NameServer(IPAddress.Loopback)]));

    /// <summary>Returns the name of a service's records, without the domain.</summary>
    /// <param name="service">"etcd-server" for peer URLs, "etcd-client" for client URLs.</param>
    /// <param name="isSecure">Whether they are the records for https.</param>
    public string NameOf(string service, bool isSecure) =>
        $"_{service}{(isSecure ? "-ssl" : "")}{(clusterName.Length > 0 ? $"-{clusterName}" : "")}._tcp";

    /// <summary>Queries the records of a service. A failure is in the result.</summary>
    public async Task<SrvResult> QueryAsync(string service, bool isSecure, CancellationToken cancellationToken)
    {
        var name = $"{NameOf(service, isSecure)}.{domain}";
        try
        {
            var response = await dns.QueryAsync(name, QueryType.SRV, cancellationToken: cancellationToken);
            (string, int)[] targets =
            [
                .. response.Answers.SrvRecords().OrderBy(record => record.Priority).ThenByDescending(record => record.Weight)
                    .Select(record => (record.Target.Value.TrimEnd('.'), (int)record.Port)),
            ];
            var problem = targets.Length > 0 ? null : response.HasError ? response.ErrorMessage : "no such record";
            return new SrvResult(name, targets, problem, HasFailed: false);
        }
        catch (DnsResponseException failure)
        {
            return new SrvResult(name, Targets: [], failure.Message, HasFailed: true);
        }
    }
}

/// <summary>The outcome of one query.</summary>
/// <param name="Name">The name that was queried.</param>
/// <param name="Targets">Ordered by priority and weight.</param>
/// <param name="Problem">Why there are no targets; null if there are some.</param>
/// <param name="HasFailed">Whether no name server gave a usable response, as opposed to one that knows no record.</param>
public sealed record SrvResult(string Name, IReadOnlyList<(string Host, int Port)> Targets, string? Problem, bool HasFailed);
