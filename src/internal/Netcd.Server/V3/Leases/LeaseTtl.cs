namespace Netcd.Server.V3.Leases;

/// <summary>The TTL of a lease. Immutable.</summary>
/// <param name="SecondsLeft">The remaining TTL in whole seconds.</param>
/// <param name="GrantedSeconds">The TTL that each renewal restores.</param>
/// <param name="Keys">The attached keys, if requested.</param>
public sealed record LeaseTtl(long SecondsLeft, long GrantedSeconds, IReadOnlyCollection<ReadOnlyMemory<byte>> Keys)
{
    /// <summary>The result for a lease that does not exist.</summary>
    public static readonly LeaseTtl NotFound = new(SecondsLeft: -1, GrantedSeconds: 0, Keys: []);

    /// <summary>The remaining TTL in milliseconds. Null if the leader reports only seconds, as etcd does.</summary>
    public long? MillisecondsLeft { get; init; }

    public bool IsNotFound => SecondsLeft < 0;

    /// <summary>The result of a renewal that restored a TTL; 0 means that the lease does not exist.</summary>
    public static LeaseTtl Renewed(long seconds) => seconds == 0 ? NotFound : new(seconds, seconds, Keys: []);
}
