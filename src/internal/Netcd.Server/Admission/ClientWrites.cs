namespace Netcd.Server.Admission;

/// <summary>The unfinished writes of one client, by connection. Not thread-safe.</summary>
internal sealed class ClientWrites
{
    /// <summary>Connections are told apart by their port modulo this prime, so that a closed one leaves nothing to clean up.</summary>
    public const int ConnectionSlots = 251;

    private const int QuietWritesMax = 2;
    private const int HeavyWritesMin = 8;

    private readonly (int Count, long Cost, long BusyUntil)[] _connections = new (int, long, long)[ConnectionSlots];
    private long _heavyUntil;

    public int Count { get; private set; }

    /// <summary>Those of them that were urgent, and so took no turn.</summary>
    public int UrgentCount { get; set; }

    /// <summary>Adds a write. Returns whether it is that of a quiet connection beside one that is heavy.</summary>
    /// <param name="connection">The connection's slot.</param>
    /// <param name="cost">The cost of the write.</param>
    /// <param name="heavyCost">The unfinished cost from which a connection is heavy.</param>
    /// <param name="tick">The current tick.</param>
    /// <param name="untilTick">Until when a busy connection is remembered as such.</param>
    public bool Add(int connection, long cost, long heavyCost, long tick, long untilTick)
    {
        ref var own = ref _connections[connection];
        Count++;
        own.Cost += cost;
        if (++own.Count > QuietWritesMax)
        {
            own.BusyUntil = untilTick;
            _heavyUntil = own.Count >= HeavyWritesMin && own.Cost > heavyCost ? untilTick : _heavyUntil;
        }

        return tick < _heavyUntil && tick >= own.BusyUntil;
    }

    public void Remove(int connection, long cost)
    {
        ref var own = ref _connections[connection];
        Count--;
        own.Count--;
        own.Cost -= cost;
    }
}
