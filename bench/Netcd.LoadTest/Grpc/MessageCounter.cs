namespace Netcd.LoadTest.Grpc;

/// <summary>Counts the length-prefixed gRPC messages of a stream.</summary>
internal sealed class MessageCounter
{
    private const int HeaderBytes = 5;

    private int _headerLength;
    private int _remaining; // While the header is being read, the partial length.

    /// <returns>The number of messages that end in this chunk.</returns>
    public int Feed(ReadOnlySpan<byte> chunk)
    {
        var count = 0;
        while (!chunk.IsEmpty)
        {
            if (_headerLength < HeaderBytes)
            {
                _remaining = _headerLength == 0 ? 0 : (_remaining << 8) | chunk[0]; // The first byte is the compression flag.
                _headerLength++;
                chunk = chunk[1..];
            }
            else
            {
                var taken = Math.Min(_remaining, chunk.Length);
                _remaining -= taken;
                chunk = chunk[taken..];
            }

            if (_headerLength == HeaderBytes && _remaining == 0)
            {
                _headerLength = 0;
                count++;
            }
        }

        return count;
    }
}
