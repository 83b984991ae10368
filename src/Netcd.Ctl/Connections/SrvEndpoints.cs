using System.Net;
using DnsClient;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Connections;

/// <summary>Client URLs that the SRV records of a domain name (RFC 2782): <c>--discovery-srv</c>.</summary>
internal static class SrvEndpoints
{
    private const string NameVariable = "ETCDCTL_DISCOVERY_SRV_NAME";

    /// <summary>Asks the name servers of this machine. Without this list DnsClient may ask public ones.</summary>
    public static ILookupClient Resolver() => new LookupClient(new LookupClientOptions(
        NameServer.ResolveNameServersNative() is { Count: > 0 } listed ? [.. listed] : [new NameServer(IPAddress.Loopback)]));

    /// <summary>The domain that the user names; empty if none.</summary>
    public static string DomainOf(Invocation call) =>
        call.Global.Text("discovery-srv") is { Length: > 0 } flag ? flag : call.Variable("ETCDCTL_DISCOVERY_SRV");

    /// <summary>Https before http; within each as the records say. Empty if no domain is named.</summary>
    /// <exception cref="CommandException">The domain has no records, or only such that are not wanted.</exception>
    public static Uri[] Find(Invocation call, Func<ILookupClient> resolver)
    {
        var domain = DomainOf(call);
        if (domain.Length == 0)
        {
            return [];
        }

        var name = call.Variable(NameVariable) is { Length: > 0 } suffix ? $"-{suffix}" : "";
        var dns = resolver();
        var problems = new List<string>();
        var secure = Ask(dns, $"_etcd-client-ssl{name}._tcp.{domain}", "https", problems);
        var open = Ask(dns, $"_etcd-client{name}._tcp.{domain}", "http", problems);
        if (secure.Length + open.Length == 0)
        {
            throw new CommandException(
                ExitCode.BadArguments, $"dns lookup errors: {string.Join(" and ", problems)}. --endpoints does without DNS.");
        }

        if (call.Global.Switch("insecure-discovery") || call.Variable("ETCDCTL_INSECURE_DISCOVERY").Length > 0)
        {
            return [.. secure, .. open];
        }

        foreach (var endpoint in open)
        {
            call.Console.Errors.WriteLine($"ignoring discovered insecure endpoint \"{endpoint.OriginalString}\"");
        }

        return secure.Length > 0
            ? secure
            : throw new CommandException(
                ExitCode.BadArguments, $"{domain} has records for http only; --insecure-discovery takes them.");
    }

    private static Uri[] Ask(ILookupClient dns, string name, string scheme, List<string> problems)
    {
        try
        {
            var answer = dns.Query(name, QueryType.SRV);
            Uri[] urls =
            [
                .. answer.Answers.SrvRecords().OrderBy(record => record.Priority).ThenByDescending(record => record.Weight)
                    .Select(record => new Uri($"{scheme}://{record.Target.Value.TrimEnd('.')}:{record.Port}")),
            ];
            if (urls.Length == 0)
            {
                problems.Add($"lookup {name}: {(answer.HasError ? answer.ErrorMessage : "no such record")}");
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
