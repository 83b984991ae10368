using Netcd.Raft.Log;
using Netcd.Server.Storage;

namespace Netcd.Server.Snapshots;

/// <summary>What one follower may get from the WAL in a tick. Driver thread only.</summary>
/// <remarks>That is a step of the pacer, beyond as many entries as were just committed. So it gains at any rate of writes.</remarks>
internal sealed class CatchUpBudget(BackgroundPacer pacer)
{
    private long _leftBytes;
    private ulong _freeEntries;
    private bool _hasStep;

    public void Tick(ulong committedEntries)
    {
        _freeEntries = committedEntries;
        _leftBytes = 0;
        _hasStep = false;
    }

    /// <summary>Returns whether a read may begin in this tick.</summary>
    public bool TryBeginRead()
    {
        if (!_hasStep)
        {
            _hasStep = true;
            var stepBytes = pacer.BeginStep(behindSince: null);
            _leftBytes = stepBytes >= BackgroundPacer.FullStepBytes ? long.MaxValue : _leftBytes + stepBytes;
        }

        return _leftBytes > 0;
    }

    public void Charge(IReadOnlyList<Entry> entries)
    {
        var free = Math.Min(_freeEntries, (ulong)entries.Count);
        _freeEntries -= free;
        _leftBytes -= entries.Skip((int)free).Sum(static entry => (long)entry.Data.Length);
    }
}
