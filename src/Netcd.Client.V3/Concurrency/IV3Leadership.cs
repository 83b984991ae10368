using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Leases;

namespace Netcd.Client.V3.Concurrency;

/// <summary>An election that this process has won. Disposing resigns.</summary>
public interface IV3Leadership : IV3Lock
{
    /// <summary>Changes the value that observers see, without a new election.</summary>
    /// <exception cref="SessionLostException">This process is no longer the leader.</exception>
    Task ProclaimAsync(V3Bytes value, CancellationToken cancellationToken = default);
}
