using Netcd.Raft.Log;

namespace Netcd.Raft.Roles;

/// <summary>Appends a leader's proposals to the log and tracks the uncommitted bytes.</summary>
internal sealed class ProposalAppender
{
    /// <summary>The limit on uncommitted bytes. Further proposals are rejected, which bounds memory while there is no quorum.</summary>
    private const long UncommittedBytesMax = 1024L * 1024 * 1024;

    private readonly RaftNodeState _member;
    private readonly RaftLog _log;
    private ulong _pendingConfIndex; // No other configuration change is accepted until this index is applied.
    private long _uncommittedBytes;

    /// <summary>Starts the term with a no-op entry, which commits the entries left by earlier terms (Raft §8).</summary>
    public ProposalAppender(RaftNodeState member)
    {
        _member = member;
        _log = member.Log;
        _uncommittedBytes = BytesBetween(_log.Committed, _log.LastIndex);
        _pendingConfIndex = _log.LastIndex; // Any existing entry may be an unapplied configuration change.
        Append(EntryType.Normal, ReadOnlyMemory<byte>.Empty);
    }

    /// <summary>
    /// Appends an entry. Only one configuration change may be pending (thesis §4.1). As in etcd, a second one is replaced by an empty
    /// entry, and its proposer must retry.
    /// </summary>
    public bool TryAppend(EntryType type, ReadOnlyMemory<byte> data)
    {
        if (_uncommittedBytes + data.Length > UncommittedBytesMax)
        {
            return false;
        }

        if (type != EntryType.ConfChange)
        {
            Append(type, data);
        }
        else if (_pendingConfIndex > _log.Applied)
        {
            Append(EntryType.Normal, ReadOnlyMemory<byte>.Empty);
        }
        else
        {
            Append(type, data);
            _pendingConfIndex = _log.LastIndex;
        }

        return true;
    }

    public void CommitTo(ulong index)
    {
        _uncommittedBytes -= BytesBetween(_log.Committed, index);
        _log.CommitTo(index);
    }

    private void Append(EntryType type, ReadOnlyMemory<byte> data)
    {
        _uncommittedBytes += data.Length;
        _log.Append(new Entry { Type = type, Id = new EntryId(_member.Term, _log.LastIndex + 1), Data = data });
    }

    private long BytesBetween(ulong after, ulong last)
    {
        long bytes = 0;
        for (var index = after + 1; index <= last; index++)
        {
            bytes += _log.At(index).Data.Length;
        }

        return bytes;
    }
}
