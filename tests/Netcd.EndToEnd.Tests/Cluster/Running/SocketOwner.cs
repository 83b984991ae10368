using System.Globalization;

namespace Netcd.EndToEnd.Tests.Cluster.Running;

/// <summary>Finds the process that owns one end of a local TCP connection (proc(5), proc_net(5)).</summary>
internal static class SocketOwner
{
    // IPv4 connections on IPv6 sockets are listed in the second table.
    private static readonly string[] Tables = ["/proc/net/tcp", "/proc/net/tcp6"];

    /// <summary>
    /// Returns the first of the processes that owns a socket with these local and remote ports, or null. The tables list all sockets of
    /// the machine, so they are read only as far as needed: a slow proxy falls behind its dialers.
    /// </summary>
    public static int? Find(IEnumerable<int> processIds, int localPort, int remotePort)
    {
        var port = $":{localPort:X4} ";
        var socket = Tables.SelectMany(File.ReadLines)
            .Where(line => line.Contains(port, StringComparison.Ordinal))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(fields => Port(fields[1]) == localPort && Port(fields[2]) == remotePort && fields[9] != "0") // Not in TIME_WAIT.
            .Select(fields => $"socket:[{fields[9]}]")
            .FirstOrDefault();
        return socket is null ? null : processIds.Where(id => Handles(id).Contains(socket)).Select(id => (int?)id).FirstOrDefault();
    }

    private static int Port(string address) =>
        int.TryParse(address[(address.LastIndexOf(':') + 1)..], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var port)
            ? port
            : -1; // The table's header row.

    private static IEnumerable<string> Handles(int processId)
    {
        try
        {
            return [.. Directory.EnumerateFileSystemEntries($"/proc/{processId}/fd").Select(LinkTarget)];
        }
        catch (IOException)
        {
            return []; // The process has just exited.
        }
    }

    private static string LinkTarget(string handle)
    {
        try
        {
            return new FileInfo(handle).LinkTarget ?? "";
        }
        catch (IOException)
        {
            return ""; // The descriptor has just been closed.
        }
    }
}
