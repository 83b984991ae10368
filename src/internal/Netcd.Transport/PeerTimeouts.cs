namespace Netcd.Transport;

/// <summary>Lets the timeouts between members follow the election timeout, by which an operator says how far apart they are.</summary>
/// <remarks>
/// An election timeout is at least five round trips, and a request on a new connection takes four. Multiplying instead would keep a
/// dead connection for 25 s in the many clusters that set 5 s because of their disks.
/// </remarks>
public static class PeerTimeouts
{
    private static readonly TimeSpan DefaultElectionTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Adds to a timeout as much as the election timeout exceeds its default. It never shortens one.</summary>
    public static TimeSpan Extend(TimeSpan timeout, TimeSpan electionTimeout) =>
        electionTimeout > DefaultElectionTimeout ? timeout + (electionTimeout - DefaultElectionTimeout) : timeout;
}
