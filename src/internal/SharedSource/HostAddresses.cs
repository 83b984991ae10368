using System.Net;

namespace Netcd.SharedSource;

/// <summary>Resolves host names in a running member, where <see cref="Dns"/> must not be called directly.</summary>
internal static class HostAddresses
{
    private static readonly NameLookups<IPAddress[]> Lookups = new(Dns.GetHostAddresses, TimeProvider.System);

    /// <inheritdoc cref="NameLookups{T}.FindAsync"/>
    public static Task<IPAddress[]> FindAsync(string host, CancellationToken cancellationToken) =>
        Lookups.FindAsync(host, cancellationToken);
}
