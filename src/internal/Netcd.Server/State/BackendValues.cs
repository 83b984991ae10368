using Microsoft.Extensions.Logging;
using Netcd.Disk.Backend.InPlace;
using Netcd.Mvcc;
using Netcd.Mvcc.Values;
using Netcd.Server.Logging;

namespace Netcd.Server.State;

/// <summary>Reads the values of the v3 store from <c>db</c>, and logs those that it cannot read. Thread-safe.</summary>
internal sealed class BackendValues(BackendStore file, ILogger logger) : IValueFile
{
    private int _failures;

    public long MemoryBytes => file.MemoryBytes;

    /// <exception cref="ValueUnavailableException">The value is damaged or gone.</exception>
    public bool TryRead(Revision revision, Span<byte> stored, bool mayBlock) => Read(revision, stored, mayBlock) switch
    {
        ValueRead.Done => true,
        ValueRead.WouldBlock => false,
        _ => throw new ValueUnavailableException(revision.Main),
    };

    public bool TryReadUnverified(Revision revision, int start, Span<byte> part, bool mayBlock) =>
        file.TryReadUnverified(new RevisionId(revision.Main, revision.Sub), start, part, mayBlock);

    public bool TryExtendCrc(Revision revision, ref uint crc) => file.TryExtendCrc(new RevisionId(revision.Main, revision.Sub), ref crc);

    public void CountListMiss(Revision revision) => file.CountListMiss(new RevisionId(revision.Main, revision.Sub));

    private ValueRead Read(Revision revision, Span<byte> stored, bool mayBlock)
    {
        try
        {
            return file.Read(new RevisionId(revision.Main, revision.Sub), stored, mayBlock);
        }
        catch (IOException failure)
        {
            var count = Interlocked.Increment(ref _failures);
            if (int.IsPow2(count)) // A client can repeat the read at will.
            {
                MemberLog.ValueUnreadable(logger, revision.Main, count, failure.Message);
            }

            throw new ValueUnavailableException(revision.Main, failure);
        }
    }
}
