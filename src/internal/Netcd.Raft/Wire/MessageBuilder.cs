using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Wire;

namespace Netcd.Raft.Wire;

/// <summary>Accumulates a message that is decoded in one or more pieces, split at field boundaries.</summary>
internal sealed class MessageBuilder
{
    private readonly List<Entry> _entries = [];
    private ulong _type;
    private ulong _to;
    private ulong _from;
    private ulong _term;
    private ulong _previousTerm;
    private ulong _previousIndex;
    private ulong _commit;
    private ulong _rejectHint;
    private bool _reject;
    private HistoryId? _history;
    private byte[] _context = [];
    private SnapshotMetadata? _snapshot;

    /// <summary>Decodes complete fields of the message.</summary>
    public void Read(ReadOnlySpan<byte> fields)
    {
        var reader = new ProtoReader(fields);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case MessageFields.Type:
                    _type = reader.Varint();
                    break;
                case MessageFields.To:
                    _to = reader.Varint();
                    break;
                case MessageFields.From:
                    _from = reader.Varint();
                    break;
                case MessageFields.Term:
                    _term = reader.Varint();
                    break;
                case MessageFields.PreviousTerm:
                    _previousTerm = reader.Varint();
                    break;
                case MessageFields.PreviousIndex:
                    _previousIndex = reader.Varint();
                    break;
                case MessageFields.Entries:
                    AddEntry(reader.Bytes());
                    break;
                case MessageFields.Commit:
                    _commit = reader.Varint();
                    break;
                case MessageFields.Snapshot:
                    ReadSnapshot(reader.Bytes());
                    break;
                case MessageFields.Reject:
                    _reject = reader.Bool();
                    break;
                case MessageFields.RejectHint:
                    _rejectHint = reader.Varint();
                    break;
                case MessageFields.Context:
                    _context = reader.Bytes().ToArray();
                    break;
                case MessageFields.HistoryBase:
                    _history = _history.GetValueOrDefault() with { BaseRevision = reader.Varint() };
                    break;
                case MessageFields.HistoryValue:
                    _history = _history.GetValueOrDefault() with { Value = reader.Varint() };
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }
    }

    /// <summary>Decodes complete fields of the message's snapshot.</summary>
    public void ReadSnapshot(ReadOnlySpan<byte> fields)
    {
        var reader = new ProtoReader(fields);
        while (reader.Next())
        {
            if (reader.Field == MessageFields.SnapshotMetadata)
            {
                _snapshot = SnapshotMetadataCodec.Decode(reader.Bytes());
            }
            else
            {
                reader.Skip();
            }
        }
    }

    public Message ToMessage()
    {
        if (_type > int.MaxValue)
        {
            throw new WireFormatException($"message has the unknown type {_type}");
        }

        var type = _type == MessageCodec.BoundProposalType && _term > 0 ? MessageType.Propose : (MessageType)_type;
        var hint = RejectHints.Decode(type, _rejectHint);
        return new Message
        {
            Type = type, // May be an unknown type, which Raft ignores.
            To = new MemberId(_to),
            From = new MemberId(_from),
            Term = _term,
            Previous = new EntryId(_previousTerm, _previousIndex),
            Entries = _entries.Count == 0 ? [] : _entries,
            Commit = _commit,
            Snapshot = type == MessageType.Snapshot ? _snapshot : null,
            Reject = _reject,
            RejectHint = hint.RejectHint,
            AvoidsLeadership = hint.AvoidsLeadership,
            IsForRepair = hint.IsForRepair,
            ChecksProposalTerms = hint.ChecksProposalTerms,
            Context = _context,
            History = _history,
        };
    }

    private void AddEntry(ReadOnlySpan<byte> encoded)
    {
        if (_entries.Count == MessageCodec.EntriesMax)
        {
            throw new WireFormatException($"message with more than {MessageCodec.EntriesMax} entries");
        }

        _entries.Add(EntryCodec.Decode(encoded));
    }
}
