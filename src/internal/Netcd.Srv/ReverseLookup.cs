using System.Net;
using System.Net.Sockets;
using DnsClient;

namespace Netcd.Srv;

/// <summary>Lists all host names of an address, as Go's resolver does. The system's resolver returns only the first.</summary>
public static class ReverseLookup
{
    private static readonly string HostsFile = OperatingSystem.IsWindows()
        ? Path.Combine(Environment.SystemDirectory, "drivers", "etc", "hosts")
        : "/etc/hosts";

    /// <summary>Returns the names in the hosts file, or else those of the PTR records. Blocks until a name server has responded.</summary>
    /// <exception cref="SocketException">None has, or it reports a failure.</exception>
    public static string[] ListNames(IPAddress address) => ListNames(address, HostsFile, SrvLookup.CreateDnsClient);

    /// <inheritdoc cref="ListNames(IPAddress)"/>
    public static string[] ListNames(IPAddress address, string hostsFile, Func<IDnsQuery> createDnsClient)
    {
        ArgumentNullException.ThrowIfNull(createDnsClient);
        try
        {
            if (ReadHostsFile(address, hostsFile) is [_, ..] listed)
            {
                return listed;
            }

            var response = createDnsClient().QueryReverse(address);
            return response.Header.ResponseCode is DnsHeaderResponseCode.NoError or DnsHeaderResponseCode.NotExistentDomain
                ? [.. response.Answers.PtrRecords().Select(static record => record.PtrDomainName.Value)]
                : throw new SocketException((int)SocketError.TryAgain, response.ErrorMessage);
        }
        catch (Exception failure) when (failure is DnsResponseException or IOException or UnauthorizedAccessException)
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
