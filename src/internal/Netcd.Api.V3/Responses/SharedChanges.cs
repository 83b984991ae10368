using System.Runtime.CompilerServices;
using Netcd.Mvcc.History;

namespace Netcd.Api.V3.Responses;

/// <summary>What all streams need of one long list of changes, computed once. It lives as long as the list. Thread-safe.</summary>
internal sealed class SharedChanges
{
    private const int ChangesMin = 64;

    private static readonly ConditionalWeakTable<IReadOnlyList<MvccChange>, SharedChanges> ByList = [];

    private readonly IReadOnlyList<MvccChange> _changes;
    private readonly Lazy<bool> _isOrderedDeletion;

    // Without and with previous values.
    private readonly long[] _sentEvents = new long[2];
    private readonly EncodedEvents?[] _encoded = new EncodedEvents?[2];

    private SharedChanges(IReadOnlyList<MvccChange> changes)
    {
        _changes = changes;
        _isOrderedDeletion = new Lazy<bool>(CheckOrderedDeletion, LazyThreadSafetyMode.PublicationOnly);
    }

    /// <summary>Whether all changes are deletions in key order, as those of one deleted range or one revoked lease are.</summary>
    public bool IsOrderedDeletion => _isOrderedDeletion.Value;

    /// <summary>Returns null for a list that is too short to gain from sharing.</summary>
    public static SharedChanges? Of(IReadOnlyList<MvccChange> changes) =>
        changes.Count < ChangesMin ? null : ByList.GetValue(changes, static changes => new SharedChanges(changes));

    /// <summary>Counts events that are about to be sent, and encodes the list once more were sent than it has.</summary>
    /// <returns>Null until it is encoded, and if it cannot be.</returns>
    public EncodedEvents? Encode(int events, bool withPrevious)
    {
        var form = withPrevious ? 1 : 0;
        var sent = Interlocked.Add(ref _sentEvents[form], events);
        if (sent > _changes.Count && sent - events <= _changes.Count)
        {
            Volatile.Write(ref _encoded[form], EncodedEvents.TryEncode(_changes, withPrevious));
        }

        return Volatile.Read(ref _encoded[form]);
    }

    private bool CheckOrderedDeletion()
    {
        for (var i = 0; i < _changes.Count; i++)
        {
            var record = _changes[i].Record;
            if (!record.IsTombstone || (i > 0 && record.Key.SequenceCompareTo(_changes[i - 1].Record.Key) < 0))
            {
                return false;
            }
        }

        return true;
    }
}
