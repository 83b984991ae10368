using System.Buffers;
using Netcd.Wire;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>Forwards writes to another buffer writer, and computes a checksum for each block.</summary>
internal sealed class ChecksumWriter(IBufferWriter<byte> output) : IBufferWriter<byte>
{
    private readonly List<uint> _checksums = [];
    private Memory<byte> _buffer;
    private uint _crc;
    private int _count; // The bytes in the current block.

    public void Advance(int count)
    {
        for (var written = _buffer.Span[..count]; !written.IsEmpty;)
        {
            var part = written[..Math.Min(written.Length, BackendChecksums.BlockBytes - _count)];
            _crc = Crc32C.Update(_crc, part);
            _count += part.Length;
            written = written[part.Length..];
            if (_count == BackendChecksums.BlockBytes)
            {
                EndBlock();
            }
        }

        output.Advance(count);
    }

    public Memory<byte> GetMemory(int sizeHint = 0) => _buffer = output.GetMemory(sizeHint);

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Returns the checksum of each block. The last block may be shorter.</summary>
    public IReadOnlyList<uint> Finish()
    {
        if (_count > 0)
        {
            EndBlock();
        }

        return _checksums;
    }

    private void EndBlock()
    {
        _checksums.Add(_crc);
        (_crc, _count) = (0, 0);
    }
}
