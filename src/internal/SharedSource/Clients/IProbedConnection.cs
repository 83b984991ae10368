namespace Netcd.SharedSource.Clients;

/// <summary>What a <see cref="HealthMonitor"/> needs of a client's connection to one endpoint.</summary>
internal interface IProbedConnection
{
    /// <summary>Sends a request that only a member in touch with its quorum answers. Any failure is false, also a cancellation.</summary>
    Task<bool> ProbeAsync(bool isCallWaiting, CancellationToken cancellationToken);

    /// <summary>Returns the connection to another endpoint, in turns. If there is no other endpoint, returns a new connection.</summary>
    /// <remarks>A load balancer may send a new connection to another member.</remarks>
    (IProbedConnection Connection, bool IsNew) FindAlternative(int round);

    /// <summary>Replaces this connection, and moves the client to the alternative if this one is in use.</summary>
    void LeaveFor(IProbedConnection alternative);

    /// <summary>Closes a new connection that the client has not moved to.</summary>
    void Close();
}
