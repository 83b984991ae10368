using System.IO.Pipelines;
using Netcd.Http.Tls;

namespace Netcd.Http.Connections;

/// <summary>The sizes of the slices in which a large response is sent (decision 85).</summary>
/// <remarks>
/// A slice is what the client can take at once, plus <see cref="BytesMin"/>. So a fast client costs few sends, and a stream that has to
/// wait holds only that small rest.
/// </remarks>
public static class Slices
{
    /// <summary>What a stream may buffer without asking.</summary>
    public const int BytesMin = 4 << 10;

    /// <summary>With its framing it fits into seven TLS records, and those into an array of 128 KiB.</summary>
    public const int BytesMax = 108 << 10;

    /// <summary>Stands in where the system or the runtime does not say what is free.</summary>
    internal const int AssumedFreeBytes = 12 << 10;

    internal static int SizeFor(long freeBytes) => (int)Math.Clamp(freeBytes + BytesMin, BytesMin, BytesMax);

    /// <summary>Returns what an output takes without waiting.</summary>
    internal static int MeasureFree(PipeWriter output) =>
        (output is TlsOutput tls ? tls.Transport : output) is SocketOutput socket ? socket.MeasureFree() : AssumedFreeBytes;
}
