using Netcd.Api.V3.Messages;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Watching;
using Netcd.Server.Admission;

namespace Netcd.Api.V3.Watching;

/// <summary>Who has created a watch. The watches of a stream share one instance while it stays the same.</summary>
/// <param name="Requester">The client to which the watch counts.</param>
/// <param name="User">Null as long as authentication has been off.</param>
internal sealed record WatchOwner(Requester Requester, string? User);

/// <summary>One watch on a v3 watch stream.</summary>
/// <param name="id">The watch ID that the client uses.</param>
/// <param name="keys">The watched key range.</param>
/// <param name="request">The client's create request.</param>
internal sealed class V3Watch(long id, KeyRange keys, WatchCreateRequest request)
{
    private const int OverheadBytes = 600;

    private readonly CompactKeyRange _keys = new(keys);
    private readonly bool _filtersPuts = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Noput);
    private readonly bool _filtersDeletions = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Nodelete);

    public long Id => id;

    public KeyRange Keys => _keys.Keys;

    /// <summary>Its usual memory, with its entries in the indexes.</summary>
    public long MemoryBytes => OverheadBytes + Keys.Key.Length + Keys.End.Length;

    public required WatchOwner Owner { get; set; }

    /// <summary>
    /// The lowest revision that may still be sent. Advances only while the watch is unsynced: synced watches share their stream's
    /// position.
    /// </summary>
    public long NextRevision { get; set; }

    /// <summary>Whether the watch is still catching up from history, and so must not receive live changes.</summary>
    public bool IsUnsynced { get; set; }

    public bool WithPrevious { get; } = request.PrevKv;

    /// <summary>Whether a large response may be split into fragments.</summary>
    public bool AllowsFragments { get; } = request.Fragment;

    /// <summary>Whether the client requested periodic progress notifications.</summary>
    public bool WantsProgress { get; } = request.ProgressNotify;

    /// <summary>Whether events were sent since the last progress check.</summary>
    public bool HasSentEvents { get; set; }

    /// <summary>Its place among the matches of the revision that is being matched, from 1; otherwise 0.</summary>
    public int MatchNumber { get; set; }

    /// <summary>The users and roles that the watch was last checked against.</summary>
    public V3AuthState? CheckedAuth { get; set; }

    /// <summary>Whether its user may no longer read its keys, so that it must be canceled.</summary>
    public bool IsDenied { get; set; }

    /// <summary>Why it is denied. A nullable would add 8 bytes to each watch.</summary>
    public V3Error Denial { get; set; }

    public bool HasFilter => _filtersPuts || _filtersDeletions;

    public bool Accepts(bool isDeletion) => isDeletion ? !_filtersDeletions : !_filtersPuts;
}
