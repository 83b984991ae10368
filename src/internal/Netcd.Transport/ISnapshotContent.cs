using System.Buffers;

namespace Netcd.Transport;

/// <summary>The data of an outgoing snapshot. Streamed to the connection and never fully held in memory.</summary>
public interface ISnapshotContent
{
    /// <summary>The number of bytes that <see cref="Write"/> writes.</summary>
    long LengthBytes { get; }

    /// <summary>Writes the store's JSON. Called at most once, on any thread.</summary>
    void Write(IBufferWriter<byte> output);

    /// <summary>
    /// Writes the <c>db</c> file that a peer in the 3.4 dialect expects after the data. Same calling rules as <see cref="Write"/>.
    /// </summary>
    void WriteBackend(IBufferWriter<byte> output);
}
