using Netcd.Transport;

namespace Netcd.Server;

/// <summary>Creates a member's transport, which the member then owns.</summary>
/// <param name="options">The member's identity toward its peers.</param>
/// <param name="receiver">Receives the peers' messages.</param>
public delegate IPeerTransport PeerTransportFactory(TransportOptions options, IPeerReceiver receiver);
