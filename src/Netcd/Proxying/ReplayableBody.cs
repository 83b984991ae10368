using System.Net;

namespace Netcd.Proxying;

/// <summary>A buffered request body that can be resent to the next member if one is unreachable.</summary>
/// <param name="bytes">The whole body, which may be empty.</param>
/// <param name="writeTimeout">How long a write to the member may stall.</param>
/// <param name="time">The clock for the timeout.</param>
internal sealed class ReplayableBody(ReadOnlyMemory<byte> bytes, TimeSpan writeTimeout, TimeProvider time) : HttpContent
{
    private const int MaxChunkBytes = 64 * 1024;

    /// <summary>Whether sending has started, so that the member may have applied the request.</summary>
    public bool MayHaveBeenSent { get; private set; }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(
        Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        MayHaveBeenSent = true;
        using var deadline = new CancellationTokenSource(writeTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            for (var rest = bytes; !rest.IsEmpty; rest = rest[Math.Min(rest.Length, MaxChunkBytes)..])
            {
                await stream.WriteAsync(rest[..Math.Min(rest.Length, MaxChunkBytes)], linked.Token);
                deadline.CancelAfter(writeTimeout);
            }

            await stream.FlushAsync(linked.Token);
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException("timed out writing the request to the member");
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = bytes.Length;
        return true;
    }
}
