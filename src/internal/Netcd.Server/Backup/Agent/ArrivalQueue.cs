using Netcd.Disk.Objects;

namespace Netcd.Server.Backup.Agent;

/// <summary>Arrivals that wait on the agent's disk, so that etcd never waits for the object store. Thread-safe. It blocks.</summary>
internal sealed class ArrivalQueue(AgentFolder folder) : IDisposable
{
    /// <summary>More than a day's. Each takes a few bytes of memory.</summary>
    private const int CountMax = 1_000_000;

    private readonly Lock _gate = new();
    private readonly SpoolFile _spool = folder.CreateSpool();
    private int _count;

    /// <exception cref="IOException">The queue is full.</exception>
    public void Add(Arrival arrival)
    {
        var content = arrival.Encode();
        using var scope = _gate.EnterScope();
        if (_count == CountMax || !_spool.TryAdd(name: "", content.Span))
        {
            throw new IOException($"{folder.Path} (--data-dir) has no room for more of the writes that wait for their upload.");
        }

        _count++;
    }

    /// <summary>Removes the oldest. Returns null if there is none.</summary>
    /// <exception cref="IOException">The disk has no room for the replica to grow.</exception>
    public Arrival? Take()
    {
        folder.RequireRoom(bytes: 0);
        using var scope = _gate.EnterScope();
        if (_spool.Take() is not var (_, content))
        {
            return null;
        }

        _count--;
        return Arrival.Decode(content);
    }

    public void Dispose() => _spool.Dispose();
}
