using System.Net;
using DnsClient;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Connections;

/// <summary>Discovers client URLs from a domain's SRV records (RFC 2782), for <c>--discovery-srv</c>.</summary>
internal static class SrvEndpoints
{
    private const string NameVariable = "ETCDCTL_DISCOVERY_SRV_NAME";

    /// <summary>
    /// Creates a resolver that uses this machine's name servers. Without an explicit list, DnsClient may query public ones.
    /// </summary>
    public static ILookupClient Resolver() => new LookupClient(new LookupClientOptions(
        NameServer.ResolveNameServersNative() is { Count: > 0 } listed ? [.. listed] : [new NameServer(IPAddress.Loopback)]));

    /// <summary>Returns the discovery domain; empty if none is specified.</summary>
    public static string DomainOf(Invocation call) =>
        call.Global.Text("discovery-srv") is { Length: > 0 } flag ? flag : call.Variable("ETCDCTL_DISCOVERY_SRV");

    /// <summary>
    /// Returns the HTTPS endpoints, then the HTTP ones, each ordered by priority and weight. Empty if no domain is specified.
    /// </summary>
    /// <exception cref="CommandException">The domain has no records, or only insecure ones that are not allowed.</exception>
    public static Uri[] Find(Invocation call, Func<ILookupClient> resolver) => Find(
        call,
        resolver,
        DomainOf(call),
        call.Variable(NameVariable),
        call.Global.Switch("insecure-discovery") || call.Variable("ETCDCTL_INSECURE_DISCOVERY").Length > 0);

    /// <inheritdoc cref="Find(Invocation, Func{ILookupClient})"/>
    public static Uri[] Find(Invocation call, Func<ILookupClient> resolver, string domain, string serviceName, bool acceptsHttp)
    {
        if (domain.Length == 0)
        {
            return [];
        }

        var name = serviceName.Length > 0 ? $"-{serviceName}" : "";
        var dns = resolver();
        var problems = new List<string>();
        var secure = Lookup(dns, $"_etcd-client-ssl{name}._tcp.{domain}", "https", problems);
        var insecure = Lookup(dns, $"_etcd-client{name}._tcp.{domain}", "http", problems);
        if (secure.Length + insecure.Length == 0)
        {
            throw new CommandException(
                ExitCode.BadArguments, $"dns lookup errors: {string.Join(" and ", problems)}. --endpoints does without DNS.");
        }

        if (acceptsHttp)
        {
            return [.. secure, .. insecure];
        }

        foreach (var endpoint in insecure)
        {
            call.Console.Errors.WriteLine($"ignoring discovered insecure endpoint \"{endpoint.OriginalString}\"");
        }

        return secure.Length > 0
            ? secure
            : throw new CommandException(
                ExitCode.BadArguments, $"{domain} has records for http only; --insecure-discovery accepts them.");
    }

    private static Uri[] Lookup(ILookupClient dns, string name, string scheme, List<string> problems)
    {
        try
        {
            var response = dns.Query(name, QueryType.SRV);
            Uri[] urls =
            [
                .. response.Answers.SrvRecords().OrderBy(record => record.Priority).ThenByDescending(record => record.Weight)
                    .Select(record => new Uri($"{scheme}://{record.Target.Value.TrimEnd('.')}:{record.Port}")),
            ];
            if (urls.Length == 0)
            {
                problems.Add($"lookup {name}: {(response.HasError ? response.ErrorMessage : "no such record")}");
            }

            return urls;
        }
        catch (DnsResponseException problem)
        {
            problems.Add($"lookup {name}: {problem.Message}");
            return [];
        }
    }
}
