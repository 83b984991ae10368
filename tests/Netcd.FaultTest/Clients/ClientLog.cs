using System.Collections.Concurrent;

namespace Netcd.FaultTest.Clients;

/// <summary>What one client has seen. Thread-safe.</summary>
internal sealed class ClientLog
{
    public ConcurrentQueue<Observation> Calls { get; } = [];

    /// <summary>The values of the observer's counter.</summary>
    public ConcurrentQueue<(long Value, DateTime At)> Values { get; } = [];

    public bool HasLostLock { get; set; }

    public string LastError { get; set; } = "";
}
