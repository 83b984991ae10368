namespace Netcd.Http.Accepting;

/// <summary>The limit on concurrent connections, and what happens when it is reached.</summary>
/// <param name="ConnectionsMax">The limit. Further connections wait until one closes.</param>
/// <param name="EvictsIdle">Whether each waiting connection evicts the connection that has been idle longest.</param>
/// <param name="Advice">A hint for the operator, logged when the limit is reached.</param>
public sealed record ConnectionLimit(int ConnectionsMax, bool EvictsIdle, string Advice)
{
    /// <summary>Is notified of what this limit and the other guards of its connections do.</summary>
    public IConnectionGuards? Guards { get; init; }
}
