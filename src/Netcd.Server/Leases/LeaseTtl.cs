namespace Netcd.Server.Leases;

/// <summary>The TTL of a lease. Immutable.</summary>
/// <param name="SecondsLeft">The remaining TTL in whole seconds.</param>
/// <param name="GrantedSeconds">The TTL that each renewal restores.</param>
/// <param name="Keys">The attached keys, if requested.</param>
public sealed record LeaseTtl(long SecondsLeft, long GrantedSeconds, IReadOnlyList<ReadOnlyMemory<byte>> Keys)
{
    /// <summary>The result for a lease that does not exist.</summary>
    public static readonly LeaseTtl NotFound = new(SecondsLeft: -1, GrantedSeconds: 0, Keys: []);

    public bool IsNotFound => SecondsLeft < 0;
}
