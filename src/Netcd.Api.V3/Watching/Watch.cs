using Netcd.Api.V3.Messages;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Requests;

namespace Netcd.Api.V3.Watching;

/// <summary>One watch of a stream.</summary>
/// <param name="id">The number by which the client knows the watch.</param>
/// <param name="keys">The watched keys.</param>
/// <param name="request">What the client asked for.</param>
internal sealed class Watch(long id, KeyRange keys, WatchCreateRequest request)
{
    private readonly bool _leavesOutPuts = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Noput);
    private readonly bool _leavesOutDeletions = request.Filters.Contains(WatchCreateRequest.Types.FilterType.Nodelete);

    public long Id => id;

    public KeyRange Keys => keys;

    /// <summary>No earlier revision is told. It moves only while the watch is behind: live watches share the place of their stream.</summary>
    public long Next { get; set; }

    /// <summary>Whether the watch still reads its own history, and so must be told of no live change.</summary>
    public bool IsBehind { get; set; }

    public bool WithPrevious { get; } = request.PrevKv;

    /// <summary>Whether a long answer may be cut into several.</summary>
    public bool TakesFragments { get; } = request.Fragment;

    /// <summary>Whether the client wants to hear from time to time that nothing happened.</summary>
    public bool WantsProgress { get; } = request.ProgressNotify;

    /// <summary>Whether anything was sent since the last look at that.</summary>
    public bool WasTold { get; set; }

    /// <summary>The changes to tell next, all of one revision.</summary>
    public List<KeyChange> Changes { get; } = [];

    public bool Takes(bool isDeletion) => isDeletion ? !_leavesOutDeletions : !_leavesOutPuts;
}
