using System.Net;
using Netcd.LoadTest.Grpc;

namespace Netcd.LoadTest.Sockets;

/// <summary>An event-driven gRPC connection. It sends what its handlers have written to the session.</summary>
internal abstract class GrpcConnection : ReceivingSocket, IGrpcStreamHandler
{
    protected GrpcConnection(IPEndPoint server, int bufferBytes)
        : base(server, bufferBytes, isGrpc: true) => Session = new GrpcSession(this);

    protected GrpcSession Session { get; }

    public abstract void OnData(int stream, ReadOnlySpan<byte> chunk);

    public abstract void OnEnd(int stream, bool isReset);

    /// <summary>Sends the first calls and starts receiving.</summary>
    protected void Open()
    {
        var first = Session.Output.ToArray(); // Copy: a response may be handled while this is still being sent.
        Session.ClearOutput();
        Open(first);
    }

    protected override void OnReceived(ReadOnlySpan<byte> bytes)
    {
        Session.Feed(bytes);
        if (!Session.Output.IsEmpty)
        {
            Send(Session.Output);
            Session.ClearOutput();
        }
    }
}
