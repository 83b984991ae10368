using System.Net;
using System.Net.Sockets;
using Netcd.Disk.Files;
using Netcd.Http.Accepting;
using Netcd.Raft;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Host;

/// <summary>The clock, disk and network of a member. A test cluster replaces some of them. Immutable.</summary>
public sealed record HostDependencies
{
    public TimeProvider Time { get; init; } = TimeProvider.System;

    public IFileSystem Files { get; init; } = new PhysicalFileSystem();

    /// <summary>Opens a listening socket.</summary>
    public Func<EndPoint, Socket> Listen { get; init; } = ListenSocket.Open;

    /// <summary>Decorates the client for requests to peers.</summary>
    public Func<IClusterInquiry, IClusterInquiry> WrapInquiry { get; init; } = static inquiry => inquiry;

    /// <summary>Decorates the transport of Raft messages.</summary>
    public Func<MemberId, IPeerReceiver, IPeerTransport, IPeerTransport> WrapTransport { get; init; } = static (_, _, inner) => inner;
}
