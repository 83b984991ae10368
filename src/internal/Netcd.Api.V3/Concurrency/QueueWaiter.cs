using Netcd.Server.Scheduling;

namespace Netcd.Api.V3.Concurrency;

/// <summary>A Lock or Campaign call that waits until its key is the first. Thread-safe.</summary>
internal sealed class QueueWaiter(Contender contender, IMemberThreads threads) : QueueSubscriber(threads)
{
    private volatile QueuePosition _position;
    private volatile bool _hasWaited;

    public Contender Contender => contender;

    public QueuePosition Position => _position;

    /// <summary>Whether the key was ever behind another.</summary>
    public bool HasWaited => _hasWaited;

    public void MoveTo(QueuePosition position)
    {
        if (_position != position)
        {
            _hasWaited |= position == QueuePosition.Behind;
            _position = position;
            Wake();
        }
    }
}

internal enum QueuePosition
{
    Unknown,
    Behind,
    First,

    /// <summary>The key was deleted. It may have been created again.</summary>
    Gone,
}
