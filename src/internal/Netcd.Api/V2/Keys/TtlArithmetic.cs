namespace Netcd.Api.V2.Keys;

/// <summary>Converts a TTL to the expiration time that goes into the Raft log. No later clock reading affects the stored state.</summary>
internal static class TtlArithmetic
{
    private const long NsPerSecond = 1_000_000_000;

    /// <summary>
    /// Returns Unix nanoseconds. Huge TTLs overflow as in etcd, and the store decides what a time in the distant past means.
    /// </summary>
    public static long ExpirationNs(ulong ttlSeconds, long nowNs) =>
        unchecked(nowNs + ((long)ttlSeconds * NsPerSecond));
}
