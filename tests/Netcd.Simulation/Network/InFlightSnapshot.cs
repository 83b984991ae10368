using System.Buffers;
using Netcd.Raft.Messages;

namespace Netcd.Simulation.Network;

/// <summary>
/// A snapshot in transit: its data, the message, and then the backend file for receivers that want it. The transfer may be aborted at
/// any point.
/// </summary>
/// <param name="network">Decides whether and where it is aborted.</param>
/// <param name="data">The v2 keys.</param>
/// <param name="writeBackend">Writes the backend file with the v3 keys.</param>
internal sealed class InFlightSnapshot(HostNetwork network, byte[] data, Action<IBufferWriter<byte>> writeBackend)
{
    private readonly int? _breaksAt = network.BreaksAt(data.Length);
    private MemoryStream? _backend;
    private bool _backendBreaks;

    public MemoryStream OpenData() => new(data, 0, _breaksAt ?? data.Length);

    public Message FinishData(Message message) => _breaksAt is null ? message : throw ConnectionAborted();

    /// <summary>Reads the next part of the backend file. Returns 0 at its end.</summary>
    public ValueTask<int> ReadBackend(Memory<byte> buffer)
    {
        _backend ??= OpenBackend();
        var count = _backend.Read(buffer.Span);
        return count > 0 || !_backendBreaks ? new(count) : throw ConnectionAborted();
    }

    private MemoryStream OpenBackend()
    {
        var written = new ArrayBufferWriter<byte>();
        writeBackend(written);
        var breaksAt = network.BreaksAt(written.WrittenCount);
        _backendBreaks = breaksAt is not null;
        return new MemoryStream(written.WrittenSpan[..(breaksAt ?? written.WrittenCount)].ToArray());
    }

    private static IOException ConnectionAborted() => new("the connection broke off");
}
