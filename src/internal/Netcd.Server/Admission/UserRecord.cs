using System.Security.Cryptography;

namespace Netcd.Server.Admission;

/// <summary>
/// One stored version of a user, with the digest of the password last verified against it. Changing the user creates a new record
/// without a digest.
/// </summary>
public sealed class UserRecord
{
    private volatile CachedDigest? _verified;

    internal UserRecord(UserAccount user) => User = user;

    public UserAccount User { get; }

    /// <summary>The key for this version's password digests. No other version uses it.</summary>
    internal DigestKey Key { get; } = new();

    internal void CacheDigest(ReadOnlySpan<byte> digest, long verifiedAt) => _verified = new CachedDigest(digest.ToArray(), verifiedAt);

    /// <summary>Whether this digest matches the cached one, and that is not older than <paramref name="ageMax"/>.</summary>
    internal bool MatchesDigest(ReadOnlySpan<byte> digest, TimeProvider time, long now, TimeSpan ageMax) =>
        _verified is { } verified
        && time.GetElapsedTime(verified.VerifiedAt, now) <= ageMax
        && CryptographicOperations.FixedTimeEquals(digest, verified.Digest);

    internal bool HasDigest => _verified is not null;

    /// <summary>Whether the cached digest is missing or older than the given age.</summary>
    internal bool IsOlderThan(TimeSpan age, TimeProvider time, long now) =>
        _verified is not { } verified || time.GetElapsedTime(verified.VerifiedAt, now) > age;

    /// <summary>Zeroes and drops the cached digest, if any.</summary>
    internal void ClearDigest()
    {
        var verified = _verified;
        _verified = null;
        CryptographicOperations.ZeroMemory(verified?.Digest);
    }

    /// <summary>
    /// Returns true if the digest is older than <paramref name="age"/> and no renewal is running. The caller must then verify the
    /// password again and call <see cref="EndRenewal"/>.
    /// </summary>
    internal bool TryBeginRenewal(TimeProvider time, long now, TimeSpan age) =>
        _verified is { } verified && time.GetElapsedTime(verified.VerifiedAt, now) > age && verified.TryBeginRenewal();

    internal void EndRenewal() => _verified?.EndRenewal();

    private sealed class CachedDigest(byte[] digest, long verifiedAt)
    {
        private int _isRenewing;

        public byte[] Digest { get; } = digest;

        public long VerifiedAt { get; } = verifiedAt;

        public bool TryBeginRenewal() => Interlocked.Exchange(ref _isRenewing, 1) == 0;

        public void EndRenewal() => Volatile.Write(ref _isRenewing, 0);
    }
}
