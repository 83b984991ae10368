using System.Net;
using System.Net.Sockets;

namespace Netcd.Srv;

/// <summary>Looks up a cluster in the DNS SRV records (RFC 2782) of a domain, under etcd's names.</summary>
/// <param name="dns">The resolver.</param>
/// <param name="domain">The domain to query.</param>
/// <param name="clusterName">Distinguishes clusters in one domain; empty for none.</param>
public sealed class SrvLookup(DnsResolver dns, string domain, string clusterName)
{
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
            var response = await dns.ResolveSrvAsync(name, cancellationToken);
            (string, int)[] targets =
            [
                .. response.Records.OrderBy(record => record.Priority).ThenByDescending(record => record.Weight)
                    .Select(record => (record.Target.TrimEnd('.'), (int)record.Port)),
            ];
            var refusal = FindRefusal(response.ResponseCode);
            return new SrvResult(name, targets, targets.Length > 0 ? null : refusal ?? "no such record", HasFailed: refusal is not null);
        }
        catch (Exception failure) when (IsFailure(failure) || failure is ArgumentException) // The domain may be no valid name.
        {
            return new SrvResult(name, Targets: [], failure.Message, HasFailed: true);
        }
    }

    /// <summary>Returns null if the name server has answered the question, be it that there is no such name.</summary>
    internal static string? FindRefusal(DnsResponseCode code) =>
        code is DnsResponseCode.NoError or DnsResponseCode.NxDomain ? null : $"the name server reports {code}";

    /// <summary>Whether the resolver has got no usable response.</summary>
    internal static bool IsFailure(Exception failure) =>
        failure is SocketException or TimeoutException or IOException or InvalidDataException;
}

/// <summary>The outcome of one query.</summary>
/// <param name="Name">The name that was queried.</param>
/// <param name="Targets">Ordered by priority and weight.</param>
/// <param name="Problem">Why there are no targets; null if there are some.</param>
/// <param name="HasFailed">Whether no name server gave a usable response, as opposed to one that knows no record.</param>
public sealed record SrvResult(string Name, IReadOnlyList<(string Host, int Port)> Targets, string? Problem, bool HasFailed);
