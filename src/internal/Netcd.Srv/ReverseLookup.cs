using System.Net;
using System.Net.Sockets;

namespace Netcd.Srv;

/// <summary>Lists all host names of an address, as Go's resolver does. The system's resolver returns only the first.</summary>
public static class ReverseLookup
{
    private static readonly DnsResolver SystemResolver = new();

    private static readonly string HostsFile = OperatingSystem.IsWindows()
        ? Path.Combine(Environment.SystemDirectory, "drivers", "etc", "hosts")
        : "/etc/hosts";

    /// <summary>Returns the names in the hosts file, or else those of the PTR records. Blocks until a name server has responded.</summary>
    /// <exception cref="SocketException">None has, or it reports a failure.</exception>
    public static string[] ListNames(IPAddress address) => ListNames(address, HostsFile, SystemResolver);

    /// <inheritdoc cref="ListNames(IPAddress)"/>
    public static string[] ListNames(IPAddress address, string hostsFile, DnsResolver dns)
    {
        ArgumentNullException.ThrowIfNull(dns);
        try
        {
            if (ReadHostsFile(address, hostsFile) is [_, ..] listed)
            {
                return listed;
            }

            var response = dns.ResolvePtr(address);
            return SrvLookup.FindRefusal(response.ResponseCode) is { } refusal
                ? throw new IOException(refusal)
                : [.. response.Records.Select(static record => record.Name)];
        }
        catch (Exception failure) when (SrvLookup.IsFailure(failure) || failure is UnauthorizedAccessException)
        {
            throw new SocketException((int)SocketError.TryAgain, failure.Message);
        }
    }

    private static string[] ReadHostsFile(IPAddress address, string path) =>
    [
        .. from line in File.Exists(path) ? File.ReadLines(path) : []
           let words = line.Split('#')[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
           where words.Length > 1 && IPAddress.TryParse(words[0], out var listed) && listed.Equals(address)
           from name in words.Skip(1)
           select name,
    ];
}
