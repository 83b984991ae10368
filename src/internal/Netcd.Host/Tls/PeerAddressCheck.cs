using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.SharedSource;

namespace Netcd.Host.Tls;

/// <summary>Verifies a peer's address against the SANs of its certificate, as etcd does.</summary>
/// <param name="time">The clock.</param>
/// <param name="resolvers">Each returns host names of an address, and may block or fail without holding up the others.</param>
internal sealed class PeerAddressCheck(TimeProvider time, params Func<IPAddress, string[]>[] resolvers)
{
    private readonly NameLookups<string[]>[] _reverseLookups =
        [.. resolvers.Select(listNames => new NameLookups<string[]>(address => listNames(IPAddress.Parse(address)), time))];

    /// <summary>Returns null if a SAN matches the address, or if the certificate has none.</summary>
    public async ValueTask<string?> FindProblemAsync(X509Certificate2 certificate, IPAddress from, CancellationToken cancellationToken)
    {
        var extension = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault();
        var address = from.IsIPv4MappedToIPv6 ? from.MapToIPv4() : from;
        IPAddress[] addresses = [.. extension?.EnumerateIPAddresses() ?? []];
        string[] names = [.. extension?.EnumerateDnsNames() ?? []];
        if ((addresses.Length == 0 && names.Length == 0) || addresses.Contains(address))
        {
            return null;
        }

        if (names.Length == 0)
        {
            return $"x509: certificate is valid for {string.Join<IPAddress>(", ", addresses)}, not {address}";
        }

        return await MatchesAnyAsync(address, names, cancellationToken)
            ? null
            : $"tls: \"{address}\" does not match any of DNSNames [{string.Join(' ', names.Select(name => $"\"{name}\""))}]";
    }

    /// <summary>Looks in both directions at once, since the name server may respond in only one.</summary>
    private async Task<bool> MatchesAnyAsync(IPAddress address, string[] names, CancellationToken cancellationToken)
    {
        Task<bool>[] checks =
        [
            .. _reverseLookups.Select(lookups => HasNameAsync(lookups.FindAsync(address.ToString(), cancellationToken), names)),
            HasAddressAsync(names, address, cancellationToken),
        ];
        await foreach (var check in Task.WhenEach(checks))
        {
            if (await check)
            {
                return true;
            }
        }

        return false;
    }

    private static async Task<bool> HasNameAsync(Task<string[]> lookup, string[] names) =>
        (await OrEmptyAsync(lookup)).Any(host => names.Any(name => Matches(name, host.TrimEnd('.'))));

    private static async Task<bool> HasAddressAsync(string[] names, IPAddress address, CancellationToken cancellationToken)
    {
        foreach (var name in names.Where(name => !name.StartsWith("*.", StringComparison.Ordinal)))
        {
            if ((await OrEmptyAsync(HostAddresses.FindAsync(name, cancellationToken))).Contains(address))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>What does not resolve does not match. Neither does a SAN that is no host name.</summary>
    private static async Task<T[]> OrEmptyAsync<T>(Task<T[]> lookup)
    {
        try
        {
            return await lookup;
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            return [];
        }
    }

    private static bool Matches(string name, string host) => name.StartsWith("*.", StringComparison.Ordinal)
        ? host.EndsWith(name[1..], StringComparison.OrdinalIgnoreCase)
        : string.Equals(name, host, StringComparison.OrdinalIgnoreCase);
}
