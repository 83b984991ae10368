using System.Buffers.Binary;
using System.ComponentModel;
using System.Net;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.TestKit.Clusters;

/// <summary>Finds the process that owns one end of a TCP connection on 127.0.0.1 (sock_diag(7), proc(5)).</summary>
/// <remarks>
/// It asks the kernel for that one socket. <c>/proc/net/tcp</c> lists all of the machine, which takes seconds beside a test with ten
/// thousand connections. A proxy then falls behind its dialers.
/// </remarks>
internal static class SocketOwner
{
    private const int Netlink = 16;
    private const int DatagramClosedOnExec = 2 | 0x80000;
    private const int SocketDiagnostics = 4;
    private const ushort ByFamily = 20;
    private const int InodeOffset = 84;

    /// <summary>Returns the first of the processes that owns a socket with these local and remote ports, or null.</summary>
    public static int? Find(IEnumerable<int> processIds, int localPort, int remotePort) => FindInode(localPort, remotePort) is { } inode
        ? processIds.Where(id => Handles(id).Contains($"socket:[{inode}]")).Select(id => (int?)id).FirstOrDefault()
        : null;

    private static uint? FindInode(int localPort, int remotePort)
    {
        var descriptor = Socket(Netlink, DatagramClosedOnExec, SocketDiagnostics);
        using var handle = descriptor >= 0 ? new SafeFileHandle(descriptor, ownsHandle: true) : throw new Win32Exception();
        using var kernel = new FileStream(handle, FileAccess.ReadWrite, bufferSize: 0);
        kernel.Write(CreateRequest(localPort, remotePort));
        var response = new byte[1024];
        return kernel.Read(response) > InodeOffset && BitConverter.ToUInt16(response, startIndex: 4) == ByFamily
            ? BitConverter.ToUInt32(response, InodeOffset)
            : null; // The connection is closed.
    }

    /// <summary>Returns a <c>nlmsghdr</c> and an <c>inet_diag_req_v2</c>, which also finds IPv4 connections of IPv6 sockets.</summary>
    private static byte[] CreateRequest(int localPort, int remotePort)
    {
        const byte IsRequest = 1, IPv4 = 2, Tcp = 6;
        var request = new byte[72];
        BitConverter.TryWriteBytes(request, request.Length);
        BitConverter.TryWriteBytes(request.AsSpan(4), ByFamily);
        request[6] = IsRequest;
        request[16] = IPv4;
        request[17] = Tcp;
        request.AsSpan(20, 4).Fill(byte.MaxValue); // Any state.
        BinaryPrimitives.WriteUInt16BigEndian(request.AsSpan(24), (ushort)localPort);
        BinaryPrimitives.WriteUInt16BigEndian(request.AsSpan(26), (ushort)remotePort);
        IPAddress.Loopback.GetAddressBytes().CopyTo(request, 28);
        IPAddress.Loopback.GetAddressBytes().CopyTo(request, 44);
        request.AsSpan(64).Fill(byte.MaxValue); // Any cookie.
        return request;
    }

    [DllImport("libc", EntryPoint = "socket", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Socket(int domain, int type, int protocol);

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
