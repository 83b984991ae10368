using Netcd.Mvcc;
using Netcd.Server;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Faults;

/// <summary>Lets some deleted keys stand for millions: the member takes many slices for one, and all else goes on between them.</summary>
internal sealed class LongEntries(Simulation simulation, SimulationRandom random)
{
    private const int SlowKeysPercent = 15;
    private const int SlicesMax = 80;

    private static readonly TimeSpan SliceTimeMax = TimeSpan.FromMilliseconds(40);

    private bool _isWithinEntry; // One member at a time: the others run on its stack.

    public long Slices { get; private set; }

    public void OnStart(SimulatedProcess process, Member member)
    {
        var store = (MvccStore)member.V3.Store;
        var serveHeartbeats = store.OnLongWork!; // The member has started.
        object? checkedState = null;
        process.BeforeIteration = () => checkedState = ReadState();
        store.SliceKeys = 1;
        store.OnLongWork = () =>
        {
            // The checks learn of changes only after an iteration, and must know them before a client does.
            if (_isWithinEntry || !ReadState().Equals(checkedState) || !random.Percent(SlowKeysPercent))
            {
                return;
            }

            _isWithinEntry = true;
            try
            {
                for (var left = 1 + random.Below(SlicesMax >> random.Below(4)); left > 0 && !simulation.IsQuiet; left--)
                {
                    Slices++;
                    process.KeepDriverBusy(random.Between(TimeSpan.Zero, SliceTimeMax));
                    serveHeartbeats();
                }
            }
            finally
            {
                _isWithinEntry = false;
            }
        };

        object ReadState() => (
            process.Driver!.Node.AppliedIndex, store.CurrentRevision, store.CompactedRevision, store.Auth, member.V2Store.CurrentIndex);
    }
}
