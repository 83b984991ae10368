using System.Buffers;
using Netcd.Server.State;
using Netcd.Transport;

namespace Netcd.Server.Snapshots;

/// <summary>A frozen store to send to a follower. It is serialized twice, the first time only to measure its length.</summary>
/// <param name="frozen">The store.</param>
/// <param name="writeBackend">Writes the backend that follows it.</param>
internal sealed class SnapshotContent(FrozenState frozen, Action<IBufferWriter<byte>> writeBackend) : ISnapshotContent
{
    private readonly Lazy<long> _lengthBytes = new(() =>
    {
        var counter = new ByteCountingWriter();
        frozen.WriteTo(counter);
        return counter.Bytes;
    });

    public long LengthBytes => _lengthBytes.Value;

    public void Write(IBufferWriter<byte> output) => frozen.WriteTo(output);

    public void WriteBackend(IBufferWriter<byte> output) => writeBackend(output);
}
