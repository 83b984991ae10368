using System.Buffers;
using Netcd.Server.State;
using Netcd.Transport;

namespace Netcd.Server.Snapshots;

/// <summary>A frozen store to send to a follower. It is serialized twice, the first time only to measure its length.</summary>
/// <param name="frozen">The store.</param>
/// <param name="writeBackend">Writes the backend that follows it.</param>
/// <param name="onProgress">Called on the sender's thread after each <see cref="StepBytes"/>.</param>
internal sealed class SnapshotContent(FrozenState frozen, Action<IBufferWriter<byte>> writeBackend, Action onProgress) : ISnapshotContent
{
    private const int StepBytes = 256 * 1024;

    private readonly Lazy<long> _lengthBytes = new(() =>
    {
        var counter = new ByteCountingWriter();
        frozen.WriteTo(counter);
        return counter.Bytes;
    });

    public long LengthBytes => _lengthBytes.Value;

    public void Write(IBufferWriter<byte> output) => frozen.WriteTo(new ProgressWriter(output, onProgress));

    public void WriteBackend(IBufferWriter<byte> output) => writeBackend(new ProgressWriter(output, onProgress));

    private sealed class ProgressWriter(IBufferWriter<byte> output, Action onProgress) : IBufferWriter<byte>
    {
        private long _bytes;

        public Memory<byte> GetMemory(int sizeHint = 0) => output.GetMemory(sizeHint);

        public Span<byte> GetSpan(int sizeHint = 0) => output.GetSpan(sizeHint);

        public void Advance(int count)
        {
            output.Advance(count);
            _bytes += count;
            if (_bytes >= StepBytes)
            {
                _bytes = 0;
                onProgress();
            }
        }
    }
}
