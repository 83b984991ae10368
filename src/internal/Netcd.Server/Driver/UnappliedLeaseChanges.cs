using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Entries;
using Netcd.Wire;

namespace Netcd.Server.Driver;

/// <summary>Knows which leases the committed entries behind a long one will change (decision 54). Driver only.</summary>
internal sealed class UnappliedLeaseChanges(RaftNode node)
{
    private readonly Dictionary<long, ulong> _lastChanges = []; // By lease.
    private ulong _applyingIndex;
    private ulong _scannedIndex;

    /// <summary>An entry counts as applied from its start: a revocation removes its lease before the keys.</summary>
    public void OnApplying(ulong index)
    {
        _applyingIndex = index;
        if (index >= _scannedIndex)
        {
            _scannedIndex = index;
            _lastChanges.Clear();
        }
    }

    /// <summary>Within a long entry: whether the store has all changes to some leases up to an index.</summary>
    public bool AreCurrent(long[] leases, ulong index)
    {
        while (_scannedIndex < Math.Min(index, node.CommitIndex) && node.EntryAt(_scannedIndex + 1) is { Type: EntryType.Normal } entry)
        {
            _scannedIndex++;
            foreach (var lease in DecodedEntry.Guard(entry, ListLeases))
            {
                _lastChanges[lease] = _scannedIndex;
            }
        }

        return index <= _scannedIndex && Array.TrueForAll(leases, lease => _lastChanges.GetValueOrDefault(lease) <= _applyingIndex);
    }

    private static IEnumerable<long> ListLeases(Entry entry)
    {
        var envelope = EntryEnvelope.Decode(entry.Data);
        var isForLeases = envelope.Kind is EntryKind.LeaseGrant or EntryKind.LeaseRevoke or EntryKind.LeaseCheckpoint;
        return (isForLeases ? V3CommandCodec.Decode(envelope) : null) switch
        {
            V3Command.Grant grant => [grant.Lease],
            V3Command.Revocation revocation => [revocation.Lease],
            V3Command.Checkpoint checkpoint => checkpoint.Leases.Select(static next => next.Lease),
            _ => [],
        };
    }
}
