using System.Collections.Concurrent;
using Netcd.Disk.Backend.InPlace;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Repair;

/// <summary>Serves reads of damaged values with the peers' copies, however far the repair of the file is. Thread-safe.</summary>
/// <param name="fetcher">Asks the peers.</param>
/// <param name="threads">Knows whether a reader may wait for them.</param>
/// <param name="waitMax">How long a read waits for the requests of other reads.</param>
internal sealed class PeerValues(ValueFetcher fetcher, IMemberThreads threads, TimeSpan waitMax)
{
    /// <summary>Beyond this, the copies are dropped and fetched again.</summary>
    private const long BytesMax = 8 << 20;

    private readonly ConcurrentDictionary<RevisionId, byte[]> _copies = new(); // A revision's value never changes.
    private readonly Lock _requestGate = new(); // One request at a time: clients read the same values, and a peer serves few at once.
    private volatile DamagedValue? _lastMissing;
    private long _bytes;

    /// <inheritdoc cref="CopyReader"/>
    public ValueRead? Read(DamagedValue wanted, Span<byte> value, bool mayBlock)
    {
        if (!fetcher.CanFetch)
        {
            return null;
        }

        var copy = Find(wanted) ?? (mayBlock && threads.MayWaitForPeer ? Fetch(wanted) : null);
        if (copy?.Length != value.Length)
        {
            return mayBlock ? null : ValueRead.WouldBlock;
        }

        copy.CopyTo(value);
        return ValueRead.Done;
    }

    private byte[]? Find(DamagedValue wanted) => _copies.TryGetValue(wanted.Id, out var copy) && wanted.Matches(copy) ? copy : null;

    private byte[]? Fetch(DamagedValue wanted)
    {
        var missingBefore = _lastMissing;

        // Readers of a leaf that no peer had do not queue. They would take all threads from the readers of intact values.
        if (!_requestGate.TryEnter(missingBefore?.Leaf.First == wanted.Leaf.First ? TimeSpan.Zero : waitMax))
        {
            return null;
        }

        try
        {
            var hasJustFailed = _lastMissing == wanted && !ReferenceEquals(_lastMissing, missingBefore);
            if (Find(wanted) is null && !hasJustFailed && !AskAsync(wanted).GetAwaiter().GetResult())
            {
                _lastMissing = wanted;
            }

            return Find(wanted);
        }
        finally
        {
            _requestGate.Exit();
        }
    }

    private Task<bool> AskAsync(DamagedValue wanted)
    {
        if (_bytes > BytesMax)
        {
            _copies.Clear();
            _bytes = 0;
        }

        return fetcher.AskPeersAsync(wanted.Leaf.First, wanted.Leaf.Last, sent =>
        {
            foreach (var copy in sent)
            {
                _copies[copy.Id] = copy.Value;
                _bytes += copy.Value.Length;
            }

            return Task.FromResult(Find(wanted) is not null);
        });
    }
}
