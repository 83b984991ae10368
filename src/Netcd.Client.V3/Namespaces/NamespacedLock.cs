using Netcd.Client.V3.Concurrency;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Transactions;

namespace Netcd.Client.V3.Namespaces;

/// <summary>A lock or a leadership whose key lacks the prefix of its namespace.</summary>
internal sealed class NamespacedLock(IV3Lock inner, KeyNamespace keys) : IV3Leadership
{
    public V3Bytes Key => keys.Strip(inner.Key);

    public long LeaseId => inner.LeaseId;

    public long FencingToken => inner.FencingToken;

    public bool IsHeld => inner.IsHeld;

    public CancellationToken Lost => inner.Lost;

    public V3Condition IsOwner => inner.IsOwner;

    public Task ProclaimAsync(V3Bytes value, CancellationToken cancellationToken = default) =>
        ((IV3Leadership)inner).ProclaimAsync(value, cancellationToken);

    public ValueTask DisposeAsync() => inner.DisposeAsync();
}
