namespace Netcd.LoadTest.Grpc;

/// <summary>Receives the events of the streams of a gRPC connection.</summary>
internal interface IGrpcStreamHandler
{
    /// <summary>Called with received message data, which may be split at any byte.</summary>
    void OnData(int stream, ReadOnlySpan<byte> chunk);

    /// <summary>Called when the server ends a stream. <paramref name="isReset"/> is true for RST_STREAM.</summary>
    void OnEnd(int stream, bool isReset);
}
