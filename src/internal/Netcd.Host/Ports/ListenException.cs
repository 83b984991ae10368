using System.Net;
using System.Net.Sockets;

namespace Netcd.Host.Ports;

/// <summary>An address that cannot be listened on; the message has etcd's text and a remedy.</summary>
public sealed class ListenException : IOException
{
    private ListenException(string message)
        : base(message)
    {
    }

    public static ListenException CannotBind(EndPoint endPoint, SocketException failure, string flag)
    {
        var (reason, advice) = failure.SocketErrorCode switch
        {
            SocketError.AddressAlreadyInUse => (
                "address already in use", $"stop the process that listens there or change {flag}"),
            SocketError.AccessDenied when endPoint is not IPEndPoint => (
                "permission denied", $"start netcd in a directory that it may write to, or change {flag}"),
            SocketError.AccessDenied => (
                "permission denied", $"choose a port above 1023 in {flag} or grant CAP_NET_BIND_SERVICE"),
            SocketError.AddressNotAvailable when endPoint is not IPEndPoint => (
                "no such file or directory", $"create the socket's directory, or change {flag}"),
            SocketError.AddressNotAvailable => (
                "cannot assign requested address", $"give an address of this machine in {flag}"),
            SocketError.AddressFamilyNotSupported => (
                "address family not supported by protocol", $"give an IPv4 address in {flag}"),
            _ => (failure.Message, $"change {flag}"),
        };
        return new ListenException($"{Listen(endPoint)}: bind: {reason} ({advice})");
    }

    /// <summary>The address conflicts with another URL of this server.</summary>
    internal static ListenException ConflictsWithOwnUrl(EndPoint endPoint, HostUrl url, string flag, HostUrl taken) =>
        new($"{Listen(endPoint)}: bind: address already in use (by this server itself, which listens on {taken}: give {url} "
            + $"in {flag} another port)");

    internal static ListenException CannotResolve(string host, string flag) =>
        new($"listen tcp: lookup {host}: no such host (give a name that resolves or an address in {flag})");

    internal static ListenException TooLong(HostUrl url, string flag) =>
        new($"listen unix {url.Authority}: bind: invalid argument (give a shorter name in {flag})");

    private static string Listen(EndPoint endPoint) => $"listen {(endPoint is IPEndPoint ? "tcp" : "unix")} {endPoint}";
}
