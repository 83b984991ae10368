namespace Netcd.Http.Accepting;

/// <summary>A reason for which the server delays or closes a connection.</summary>
public enum ConnectionGuard
{
    Slots,
    BusyPool,
    StalledClient,
}

/// <summary>
/// Is notified when a guard takes effect. A feature of each connection whose <see cref="ConnectionLimit"/> has one. Thread-safe.
/// </summary>
public interface IConnectionGuards
{
    void OnActed(ConnectionGuard guard);
}
