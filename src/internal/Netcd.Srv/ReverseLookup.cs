using System.Net;
using DnsClient;

namespace Netcd.Srv;

/// <summary>Lists all host names of an address, as Go's resolver does. The system's resolver returns only the first.</summary>
public static class ReverseLookup
{
    private static readonly string HostsFile = OperatingSystem.IsWindows()
        ? Path.Combine(Environment.SystemDirectory, "drivers", "etc", "hosts")
        : "/etc/hosts";

    /// <summary>Blocks until the name servers have responded.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The address has no name, or no name server responded.</exception>
    public static string[] ListNames(IPAddress address) =>
        [Dns.GetHostEntry(address).HostName, .. ListNames(address, HostsFile, SrvLookup.CreateDnsClient)];

    /// <summary>Returns the names in the hosts file, or else those of the PTR records.</summary>
    public static string[] ListNames(IPAddress address, string hostsFile, Func<IDnsQuery> createDnsClient)
    {
        ArgumentNullException.ThrowIfNull(createDnsClient);
        try
        {
            return ReadHostsFile(address, hostsFile) is [_, ..] listed
                ? listed
                : [.. createDnsClient().QueryReverse(address).Answers.PtrRecords().Select(static record => record.PtrDomainName.Value)];
        }
        catch (Exception failure) when (failure is DnsResponseException or IOException or UnauthorizedAccessException)
        {
            return [];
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
