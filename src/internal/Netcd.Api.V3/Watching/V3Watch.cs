using Netcd.Api.V3.Messages;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Requests;
using Netcd.Server.Admission;

namespace Netcd.Api.V3.Watching;

/// <summary>One watch on a v3 watch stream.</summary>
/// <param name="id">The watch ID that the client uses.</param>
/// <param name="keys">The watched key range.</param>
/// <param name="request">The client's create request.</param>
internal sealed class V3Watch(long id, KeyRange keys, WatchCreateRequest request)
{
    private const int OverheadBytes = 600;

    private readonly bool _filtersPuts = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Noput);
    private readonly bool _filtersDeletions = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Nodelete);

    public long Id => id;

    public KeyRange Keys => keys;

    /// <summary>Its usual memory, with its entries in the indexes.</summary>
    public long MemoryBytes => OverheadBytes + keys.Key.Length + keys.End.Length;

    /// <summary>The client to which it counts.</summary>
    public Requester Requester { get; init; }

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

    /// <summary>The user who created the watch; null as long as authentication has been off.</summary>
    public string? User { get; set; }

    /// <summary>The users and roles that the watch was last checked against.</summary>
    public V3AuthState? CheckedAuth { get; set; }

    /// <summary>Why the watch must be canceled; null while its user may read its keys.</summary>
    public V3Error? Denial { get; set; }

    public bool HasFilter => _filtersPuts || _filtersDeletions;

    public bool Accepts(bool isDeletion) => isDeletion ? !_filtersDeletions : !_filtersPuts;
}
