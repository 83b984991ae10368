using Netcd.Raft;
using Netcd.Server.Snapshots;

namespace Netcd.Server.Driver;

/// <summary>The turns of a driver, one after another, until the member ends.</summary>
/// <param name="driver">Does the work of a turn.</param>
/// <param name="inbox">Where the driver's own thread waits between turns.</param>
/// <param name="snapshots">What may be under way at the end.</param>
/// <param name="ended">Told how the member ended.</param>
/// <param name="failed">Told why it had to end.</param>
internal sealed class DriverLoop(
    MemberDriver driver, DriverInbox inbox, SnapshotTaker snapshots, Action<MemberEnd> ended, Action<Exception> failed)
{
    private MemberEnd? _end;
    private bool _isOver;

    /// <summary>For a simulator, which looks at it between turns.</summary>
    public RaftNode Node => driver.Node;

    /// <summary>Whether there is something to do now.</summary>
    public bool IsDue => !_isOver && (_end is null ? driver.IsDue : !snapshots.IsSaving);

    private bool IsRunning => !_isOver && _end is null;

    /// <summary>Takes turns until the member has ended, and waits in between.</summary>
    public void Run()
    {
        while (IsRunning)
        {
            if (driver.IsDue)
            {
                TakeTurn();
            }
            else
            {
                inbox.Wait();
            }
        }

        if (!_isOver)
        {
            Task.WaitAny(snapshots.Saving); // This thread has nothing else to do.
            TakeTurn();
        }
    }

    /// <summary>Does what there is to do now.</summary>
    public void TakeTurn()
    {
        try
        {
            _end ??= driver.TakeTurn();
            if (_end is { } end && !snapshots.IsSaving)
            {
                snapshots.Saving.GetAwaiter().GetResult(); // It is over, and throws what it could not handle.
                _isOver = true;
                ended(end);
            }
        }
#pragma warning disable CA1031 // The top of the thread: whatever it is, the member must end with it and say so.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            _isOver = true;
            failed(failure);
        }
    }
}
