using Netcd.Server.Admission;

namespace Netcd.Server.Proposals;

/// <summary>How much may be in flight while clients compete: what keeps the disks and the network busy, and a short queue.</summary>
/// <remarks>
/// A write that waits for a disk or the network delays nobody. So the window grows for as long as that does not make writes slower, as
/// in TCP Vegas. Not thread-safe.
/// </remarks>
internal sealed class WriteWindow
{
    /// <summary>A few milliseconds of work, and enough for an efficient group commit.</summary>
    public const long FullCost = 128 * Requester.RequestCost;

    /// <summary>Where a commit takes less, a smaller window keeps the member as busy. It shrinks in proportion, to a quarter.</summary>
    public static readonly TimeSpan FullCommitTime = TimeSpan.FromMilliseconds(4);

    private const double ShareMin = 0.25;

    /// <summary>A grown window adds this part of itself in a tick. That much may queue at the member.</summary>
    private const double Growth = 0.125;

    /// <summary>
    /// The full window grows to this fraction of all unfinished writes, which bounds the round trips that a heavy client waits.
    /// </summary>
    private const int RoundsMax = 16;

    private TimeSpan? _fastestInTick; // The shortest time in flight: that of a commit without the queue before it.
    private TimeSpan _fastest; // The same since the window began to grow.
    private bool _wasWithinWindow; // At the last tick. Otherwise the writes that end now had a long queue before them.
    private double _share = 1;

    public bool HasRoom(long inFlightCost, long unfinishedCost) => inFlightCost < Limit(unfinishedCost);

    public void OnCompleted(TimeSpan inFlight) => _fastestInTick = _fastestInTick < inFlight ? _fastestInTick : inFlight;

    /// <param name="isContended">Whether clients compete.</param>
    /// <param name="isHolding">Whether writes wait for space.</param>
    /// <param name="inFlightCost">The cost of the writes in flight.</param>
    /// <param name="syncTime">How long a sync takes. A write also waits for the one that runs, however small the window is.</param>
    public void Tick(bool isContended, bool isHolding, long inFlightCost, TimeSpan syncTime)
    {
        if (_fastestInTick is not { } fastest)
        {
            return;
        }

        _fastest = _share > 1 && _fastest < fastest ? _fastest : fastest;
        if (fastest < FullCommitTime || !isContended)
        {
            _share = Math.Clamp(fastest / FullCommitTime, ShareMin, 1);
        }
        else if (isHolding && (_share > 1 || _wasWithinWindow))
        {
            var unqueued = Math.Min(1, (_fastest + syncTime) / fastest);
            _share = Math.Max(1, (_share * unqueued) + Math.Max(ShareMin, _share * Growth));
        }
        else
        {
            _share = Math.Max(_share, 1);
        }

        _wasWithinWindow = inFlightCost <= 2 * FullCost;
        _fastestInTick = null;
    }

    private double Limit(long unfinishedCost) =>
        Math.Max(_share * FullCost, Math.Min(_share, 1) * ((double)unfinishedCost / RoundsMax));
}
