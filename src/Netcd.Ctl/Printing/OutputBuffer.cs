using System.Buffers;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Printing;

/// <summary>Collects bytes for standard output, and passes them on in large writes.</summary>
internal sealed class OutputBuffer(Terminal console) : IBufferWriter<byte>
{
    private const int FlushBytes = 64 * 1024;

    private readonly ArrayBufferWriter<byte> _bytes = new();

    public void Advance(int count) => _bytes.Advance(count);

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_bytes.WrittenCount >= FlushBytes)
        {
            Flush();
        }

        return _bytes.GetMemory(sizeHint);
    }

    public void Flush()
    {
        console.WriteBytes(_bytes.WrittenSpan);
        _bytes.ResetWrittenCount();
    }
}
