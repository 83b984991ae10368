using System.Net;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Connections;

/// <summary>The HTTP proxy from <c>http_proxy</c> and <c>https_proxy</c>, chosen by Go's rules as in etcdctl.</summary>
/// <remarks>
/// .NET's own rules differ: they would also proxy requests to this machine, and do not support CIDR ranges in <c>no_proxy</c>.
/// </remarks>
internal sealed class EnvironmentProxy(IReadOnlyDictionary<string, Uri> proxies, string[] noProxy) : IWebProxy
{
    public ICredentials? Credentials { get; set; }

    /// <summary>Returns null if the environment specifies no proxy.</summary>
    /// <exception cref="CommandException">The proxy's address is not a URL.</exception>
    public static EnvironmentProxy? Find(Invocation call)
    {
        var proxies = new Dictionary<string, Uri>();
        foreach (var scheme in new[] { "http", "https" })
        {
            if (Read(call, $"{scheme}_proxy") is { Length: > 0 } text)
            {
                proxies[scheme] = Uri.TryCreate(
                    text.Contains("://", StringComparison.Ordinal) ? text : $"http://{text}", UriKind.Absolute, out var proxy)
                    ? proxy
                    : throw new CommandException(ExitCode.BadArguments, $"The variable {scheme}_proxy is not a URL: {text}");
            }
        }

        return proxies.Count == 0
            ? null
            : new EnvironmentProxy(
                proxies, Read(call, "no_proxy").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            {
                Credentials = proxies.Values.Select(proxy => proxy.UserInfo).FirstOrDefault(user => user.Length > 0) is { } login
                    ? new NetworkCredential(PartOf(login, index: 0), PartOf(login, index: 1))
                    : null,
            };
    }

    public Uri? GetProxy(Uri destination) => proxies.GetValueOrDefault(destination.Scheme);

    /// <summary>
    /// Returns whether to connect directly. Names under localhost are local (RFC 6761); the client uses one for each Unix socket.
    /// </summary>
    public bool IsBypassed(Uri host) =>
        host.IsLoopback || host.Host.EndsWith(".localhost", StringComparison.Ordinal) || !proxies.ContainsKey(host.Scheme)
        || noProxy.Any(entry => Matches(entry, host));

    private static string Read(Invocation call, string name) =>
        call.Variable(name.ToUpperInvariant()) is { Length: > 0 } value ? value : call.Variable(name);

    private static string PartOf(string userInfo, int index) =>
        Uri.UnescapeDataString(userInfo.Split(':', count: 2).ElementAtOrDefault(index) ?? "");

    /// <summary>
    /// Returns whether a <c>no_proxy</c> entry matches a URL. An entry is <c>*</c>, a CIDR range, an address, or a domain including its
    /// subdomains.
    /// </summary>
    private static bool Matches(string entry, Uri url)
    {
        var host = url.Host.Trim('[', ']');
        if (entry == "*" || entry == host)
        {
            return true;
        }

        if (IPAddress.TryParse(host, out var address))
        {
            return (IPNetwork.TryParse(entry, out var network) && network.Contains(address)) || entry == url.Authority;
        }

        var domain = entry.EndsWith($":{url.Port}", StringComparison.Ordinal) ? entry[..entry.LastIndexOf(':')] : entry;
        domain = domain.TrimStart('*');
        return (domain.StartsWith('.') ? host : $".{host}").EndsWith(
            domain.StartsWith('.') ? domain : $".{domain}", StringComparison.OrdinalIgnoreCase);
    }
}
