using System.Security.Cryptography;
using Netcd.Server.Logging;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Admission;

/// <summary>Checks a user name and password. Thread-safe.</summary>
/// <remarks>
/// bcrypt runs once per version of a user. A verified password is cached as a keyed digest, under a per-version key that never leaves
/// this process. Wrong passwords and unknown names pay for bcrypt every time, in a separate queue. A user who has logged in from the
/// same address before does not wait behind them: see <see cref="KnownLogins"/>.
/// </remarks>
public sealed class PasswordAuthenticator
{
    /// <summary>
    /// After this age, one request at a time verifies the password again while the cached digest still admits the others. A digest in
    /// use thus never expires.
    /// </summary>
    private static readonly TimeSpan RenewalAge = TimeSpan.FromMinutes(9);

    private readonly IUserDirectory _records;
    private readonly TimeProvider _time;
    private readonly PasswordDigestCache _digests;
    private readonly LoginQueue _queue;
    private readonly KnownLogins _known;
    private readonly long[] _counts = new long[Enum.GetValues<LoginStatus>().Length];

    /// <summary>Derives the digest keys for unknown user names. Both dummies are lazy, since random bytes load OpenSSL.</summary>
    private readonly Lazy<DigestKey> _dummyKey = new(static () => new DigestKey());

    /// <summary>A dummy hash, so that an unknown name takes as long to check as a real one.</summary>
    private readonly Lazy<string> _dummyHash = new(PasswordHash.CreateDummy);

    public PasswordAuthenticator(IUserDirectory records, IMemberThreads threads, TimeProvider time)
        : this(records, threads, time, threadsMax: Math.Max(Environment.ProcessorCount / 2, 1), PasswordHash.Verify)
    {
    }

    internal PasswordAuthenticator(
        IUserDirectory records, IMemberThreads threads, TimeProvider time, int threadsMax, PasswordVerifier verify)
    {
        _queue = new LoginQueue(threads, threadsMax, verify);
        _known = new KnownLogins(time);
        _digests = new PasswordDigestCache(records, time);
        _records = records;
        _time = time;
    }

    public GuardCounters? Guards { get; init; }

    /// <summary>Returns how many checks have ended with a status.</summary>
    public long CountOf(LoginStatus status) => Interlocked.Read(ref _counts[(int)status]);

    /// <summary>Returns the user if the name exists and the password matches. Completes synchronously for a cached password.</summary>
    /// <param name="name">The user's name.</param>
    /// <param name="password">Consumed before the first wait. The copy kept during the wait is zeroed.</param>
    /// <param name="request">The argument for the next two callbacks.</param>
    /// <param name="origin">Returns the login's origin, for round-robin scheduling.</param>
    /// <param name="aborted">Returns the request's cancellation token. Called only if the check must wait.</param>
    public ValueTask<LoginResult> CheckAsync<T>(
        ReadOnlySpan<byte> name,
        ReadOnlySpan<byte> password,
        T request,
        Func<T, ClientKey> origin,
        Func<T, CancellationToken> aborted)
    {
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        var record = _records.FindUser(name);
        (record?.Key ?? _dummyKey.Value.DeriveFor(name)).ComputeDigest(password, digest);
        var from = origin(request);
        var now = _time.GetTimestamp();
        var cached = record?.MatchesDigest(digest, _time, now, PasswordDigestCache.AgeMax) == true ? record : null;
        if (cached is not null)
        {
            _known.Record(cached.User.Name, from, now);
            if (!cached.TryBeginRenewal(_time, now, RenewalAge))
            {
                return new ValueTask<LoginResult>(Count(LoginStatus.Verified, cached.User));
            }
        }

        var isKnown = record is not null && _known.Contains(record.User.Name, from);
        var hash = record?.User.PasswordHash ?? _dummyHash.Value;
        var ownName = name.ToArray();
        var onMatch = CacheWhenCalled(ownName, record, digest.ToArray());
        if (_queue.VerifyAsync(from, isKnown, digest, password, hash, onMatch, aborted(request)) is { } verifying)
        {
            var finishing = FinishAsync(ownName, from, record, verifying);
            return new ValueTask<LoginResult>(cached is null ? finishing : RenewAsync(cached, finishing));
        }

        if (cached is not null)
        {
            cached.EndRenewal(); // The next request retries. The cached digest is valid for a while yet.
            return new ValueTask<LoginResult>(Count(LoginStatus.Verified, cached.User));
        }

        Guards?.Report(Guard.QueueFull);
        return new ValueTask<LoginResult>(Count(LoginStatus.TooMany, user: null));
    }

    /// <summary>In a long queue, each caller may time out during its verification. Its retry must then find the result.</summary>
    private Action CacheWhenCalled(byte[] name, UserRecord? record, byte[] digest) => () =>
    {
        if (record is not null && _records.PeekUser(name) == record) // A newer record has a different digest key.
        {
            _digests.Add(record, name, digest);
        }
    };

    private async Task<LoginResult> FinishAsync(byte[] name, ClientKey from, UserRecord? record, Task<bool> verifying)
    {
        var isMatch = await verifying;

        // Verification may have taken long enough for the password to change. A change of roles does not matter.
        if (!isMatch || record is null || _records.PeekUser(name) is not { } current
            || current.User.PasswordHash != record.User.PasswordHash)
        {
            return Count(LoginStatus.Refused, user: null);
        }

        _known.Record(current.User.Name, from, _time.GetTimestamp());
        return Count(LoginStatus.Verified, current.User);
    }

    private LoginResult Count(LoginStatus status, UserAccount? user)
    {
        Interlocked.Increment(ref _counts[(int)status]);
        return new LoginResult(status, user);
    }

    private static async Task<LoginResult> RenewAsync(UserRecord record, Task<LoginResult> finishing)
    {
        try
        {
            return await finishing;
        }
        finally
        {
            record.EndRenewal(); // Even if the request was cancelled, so that the next one retries.
        }
    }
}
