namespace Netcd.Api.V3.Responses;

/// <summary>A protobuf response that is encoded once, chunk by chunk, so that a large one is never fully buffered.</summary>
/// <remarks>A chunk may end inside a nested message, but never inside a scalar or bytes field.</remarks>
internal abstract class V3Response
{
    private const int ChunkBytes = 256 * 1024; // Smaller chunks cost more thread switches.

    private long _written;

    /// <summary>The encoded size of the whole response.</summary>
    public long Length { get; protected set; }

    public bool IsComplete => _written == Length;

    /// <summary>The buffer size that <see cref="WriteChunk"/> needs.</summary>
    public int NextChunkBytes => Length - _written <= ChunkBytes ? (int)(Length - _written) : Math.Max(ChunkBytes, NextItemBytes);

    /// <summary>The size of what <see cref="WriteItem"/> writes next.</summary>
    protected abstract int NextItemBytes { get; }

    /// <summary>Encodes as many items as fit, and returns their size.</summary>
    public int WriteChunk(Span<byte> buffer)
    {
        var writer = new FieldWriter(buffer);
        while (_written + writer.Length < Length && NextItemBytes <= buffer.Length - writer.Length)
        {
            WriteItem(ref writer);
        }

        _written += writer.Length;
        return writer.Length;
    }

    /// <summary>Encodes the next part that cannot be split, such as one key.</summary>
    protected abstract void WriteItem(ref FieldWriter writer);
}
