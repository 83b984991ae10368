using System.Net;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Srv;

namespace Netcd.Ctl.Connections;

/// <summary>Discovers client URLs from a domain's SRV records (RFC 2782), for <c>--discovery-srv</c>.</summary>
internal static class SrvEndpoints
{
    private const string NameVariable = "ETCDCTL_DISCOVERY_SRV_NAME";

    public static DnsResolver Resolver() => new();

    /// <summary>Returns the discovery domain; empty if none is specified.</summary>
    public static string DomainOf(Invocation call) =>
        call.Global.Text("discovery-srv") is { Length: > 0 } flag ? flag : call.Variable("ETCDCTL_DISCOVERY_SRV");

    /// <summary>
    /// Returns the HTTPS endpoints, then the HTTP ones, each ordered by priority and weight. Empty if no domain is specified.
    /// </summary>
    /// <exception cref="CommandException">The domain has no records, or only insecure ones that are not allowed.</exception>
    public static Uri[] Find(Invocation call, Func<DnsResolver> resolver) => Find(
        call,
        resolver,
        DomainOf(call),
        call.Variable(NameVariable),
        call.Global.Switch("insecure-discovery") || call.Variable("ETCDCTL_INSECURE_DISCOVERY").Length > 0);

    /// <inheritdoc cref="Find(Invocation, Func{DnsResolver})"/>
    public static Uri[] Find(Invocation call, Func<DnsResolver> resolver, string domain, string serviceName, bool acceptsHttp)
    {
        if (domain.Length == 0)
        {
            return [];
        }

        using var dns = resolver();
        var lookup = new SrvLookup(dns, domain, serviceName);
        var problems = new List<string>();
        var secure = Query(lookup, isSecure: true, problems);
        var insecure = Query(lookup, isSecure: false, problems);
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

    private static Uri[] Query(SrvLookup lookup, bool isSecure, List<string> problems)
    {
        // Blocking is harmless: the command has not started anything yet.
        var result = lookup.QueryAsync("etcd-client", isSecure, CancellationToken.None).GetAwaiter().GetResult();
        if (result.Problem is { } problem)
        {
            problems.Add($"lookup {result.Name}: {problem}");
        }

        return [.. result.Targets.Select(target => new Uri($"{(isSecure ? "https" : "http")}://{target.Host}:{target.Port}"))];
    }
}
