using System.Net;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Connections;

/// <summary>The HTTP proxy that <c>http_proxy</c> and <c>https_proxy</c> name, by the rules of Go, and so of etcdctl.</summary>
/// <remarks>.NET has rules of its own: it would also use the proxy for this machine, and knows no networks in <c>no_proxy</c>.</remarks>
internal sealed class EnvironmentProxy(IReadOnlyDictionary<string, Uri> proxies, string[] exceptions) : IWebProxy
{
    public ICredentials? Credentials { get; set; }

    /// <summary>Null if the environment names none.</summary>
    /// <exception cref="CommandException">The proxy's address is not a URL.</exception>
    public static EnvironmentProxy? Find(Invocation call)
    {
        var proxies = new Dictionary<string, Uri>();
        foreach (var scheme in new[] { "http", "https" })
        {
            if (Read(call, $"{scheme}_proxy") is { Length: > 0 } text)
            {
                proxies[scheme] = Uri.TryCreate(text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}", UriKind.Absolute, out var proxy)
                    ? proxy
                    : throw new CommandException(ExitCode.BadArguments, $"The variable {scheme}_proxy names no URL: {text}");
            }
        }

        return proxies.Count == 0
            ? null
            : new EnvironmentProxy(proxies, Read(call, "no_proxy").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            {
                Credentials = proxies.Values.Select(proxy => proxy.UserInfo).FirstOrDefault(user => user.Length > 0) is { } login
                    ? new NetworkCredential(PartOf(login, place: 0), PartOf(login, place: 1))
                    : null,
            };
    }

    public Uri? GetProxy(Uri destination) => proxies.GetValueOrDefault(destination.Scheme);

    /// <summary>Names below localhost are of this machine (RFC 6761): the client has one for each socket file.</summary>
    public bool IsBypassed(Uri host) =>
        host.IsLoopback || host.Host.EndsWith(".localhost", StringComparison.Ordinal) || !proxies.ContainsKey(host.Scheme) || exceptions.Any(exception => IsMeant(exception, host));

    private static string Read(Invocation call, string name) =>
        call.Variable(name.ToUpperInvariant()) is { Length: > 0 } value ? value : call.Variable(name);

    private static string PartOf(string userInfo, int place) => Uri.UnescapeDataString(userInfo.Split(':', count: 2).ElementAtOrDefault(place) ?? "");

    /// <summary>Whether an exception names a host: <c>*</c>, a network, an address, or a domain, which stands for what is below it, too.</summary>
    private static bool IsMeant(string exception, Uri url)
    {
        var host = url.Host.Trim('[', ']');
        if (exception == "*" || exception == host)
        {
            return true;
        }

        if (IPAddress.TryParse(host, out var address))
        {
            return (IPNetwork.TryParse(exception, out var network) && network.Contains(address)) || exception == url.Authority;
        }

        var domain = exception.EndsWith($":{url.Port}", StringComparison.Ordinal) ? exception[..exception.LastIndexOf(':')] : exception;
        domain = domain.TrimStart('*');
        return (domain.StartsWith('.') ? host : $".{host}").EndsWith(domain.StartsWith('.') ? domain : $".{domain}", StringComparison.OrdinalIgnoreCase);
    }
}
