namespace Netcd.Mvcc.Values;

/// <summary>The file that has the values of all saved revisions. Thread-safe.</summary>
public interface IValueFile
{
    /// <summary>The memory that it uses to find them.</summary>
    long MemoryBytes { get; }

    /// <summary>Reads an encoded <c>mvccpb.KeyValue</c>. Throws if it is damaged, or a compaction has removed it.</summary>
    /// <param name="revision">The revision of the record.</param>
    /// <param name="stored">The destination, which has the record's length.</param>
    /// <param name="mayBlock">Whether to wait for the disk.</param>
    /// <returns>False if it would have to wait.</returns>
    bool TryRead(Revision revision, Span<byte> stored, bool mayBlock);

    /// <summary>Reads a part of a record, which the caller must verify. Returns false if that fails, or would have to wait.</summary>
    bool TryReadUnverified(Revision revision, int start, Span<byte> part, bool mayBlock);

    /// <summary>Extends a CRC-32C by a record, from the checksum that it was saved with. Returns false if it must be read.</summary>
    bool TryExtendCrc(Revision revision, ref uint crc) => false;

    /// <summary>Notes that a long list must wait for the disk, and so may do that again for each of its values.</summary>
    void CountListMiss(Revision revision)
    {
    }
}
