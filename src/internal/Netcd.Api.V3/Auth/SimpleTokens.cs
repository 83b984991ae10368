using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using Netcd.Api.V3.Calls;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Raft;
using Netcd.Server.Admission;
using Netcd.Server.Proposals;
using Netcd.Wire;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Auth;

/// <summary>Issues and verifies etcd's simple tokens: 16 random letters, a dot and the log index of the login. Thread-safe.</summary>
/// <remarks>
/// Logins and renewals go through the log, so every member accepts a token, also after a restart or a snapshot. A token in use is
/// renewed once per quarter of its TTL, so it expires between 1 and 1.25 TTLs after its last use.
/// </remarks>
internal sealed class SimpleTokens(Member member, V3Options options)
{
    private const string Alphabet = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private const int LetterCount = 16;
    private const int CachedTokensMax = 10_000;

    private static readonly TimeSpan V2TokenTtl = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, CachedToken> _cache = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private volatile TokenTable _localTokens = TokenTable.Empty;

    private long NowMs => member.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    private TimeSpan V3TokenTtl => member.SaferSettings.ShortenTokenTtl(options.TokenTtl);

    /// <summary>Issues a token for a user whose password was just verified.</summary>
    /// <param name="user">The user, with the hash that the password matched.</param>
    /// <param name="isV3User">False for a user of the v2 API, whom an etcd that applies the entry must not take for a v3 user.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async ValueTask<string> IssueAsync(UserAccount user, bool isV3User, CancellationToken cancellationToken)
    {
        var letters = RandomNumberGenerator.GetString(Alphabet, LetterCount);
        var ttl = isV3User ? V3TokenTtl : V2TokenTtl;
        var isForEtcd = isV3User && await member.V3.SecretReaders.NeedTokenAsync(cancellationToken);
        var record = CreateRecord(letters, user.Name, user.PasswordHash, member.Clock.BeginTtl().ToUnixTimeMilliseconds(), ttl);
        var auth = member.V3.Store.Auth;
        var verifiedAt = isV3User && auth.Users.GetValueOrDefault(user.Name)?.PasswordHash == user.PasswordHash ? auth.Revision : 0;
        switch (await ProposeAsync(record.EncodeEntry(isForEtcd ? letters : null), verifiedAt, cancellationToken))
        {
            case ProposalResult.V3Applied { Result: V3Result.LoggedIn login }:
                // An etcd accepts only the number that its release would issue.
                var isBefore = member.Cluster.Features.NumbersTokensBeforeLogin
                    || EtcdFeatures.Of(member.V3.EtcdRelease).NumbersTokensBeforeLogin;
                return string.Create(CultureInfo.InvariantCulture, $"{letters}.{login.Index - (isBefore ? 1UL : 0)}");
            case ProposalResult.Failed failed when isV3User && failed != ProposalResult.NoSpace:
                throw RpcErrors.Of(failed);
            default:
                // With a full disk, or for a v2 user in a mixed cluster. Only this member accepts the token.
                ApplyLocally(CreateRecord(letters, user.Name, user.PasswordHash, LocalMs(member.Clock.GetTimestamp()), ttl));
                return $"{letters}.0";
        }
    }

    /// <summary>Returns the user of a valid token, and renews the token in the background. Null if it is not valid here.</summary>
    public UserAccount? Verify(string token, IUserDirectory users)
    {
        if (!_cache.TryGetValue(token, out var cached))
        {
            if (!TryParse(token, out var letters, out _))
            {
                return null;
            }

            cached = new CachedToken(TokenRecord.DigestOf(letters));
        }

        var replicated = member.V3.Store.Tokens.Find(cached.Digest);
        var now = replicated is null ? LocalMs(member.Clock.GetTimestamp()) : NowMs;
        if ((replicated ?? FindLocal(cached.Digest)) is not { } record || cached.HasExpired(record, now)
            || users.PeekUser(cached.UserName ??= AuthName.Encode(record.User))?.User is not { } user)
        {
            return null;
        }

        if (!ReferenceEquals(cached.VerifiedHash, user.PasswordHash))
        {
            if (TokenRecord.DigestOf(user.PasswordHash) != record.PasswordDigest)
            {
                return null;
            }

            cached.VerifiedHash = user.PasswordHash;
            AddToCache(token, cached);
        }

        cached.LastUsedMs = now;
        var lifetimeMs = record.ExpiresAtMs - record.ProposedAtMs;
        if (now - record.ProposedAtMs >= lifetimeMs / 5 && cached.TryBeginRenewal())
        {
            var renewal = new TokenRecord(cached.Digest, User: "", PasswordDigest: "", now, now + lifetimeMs);
            _ = RenewAsync(cached, renewal, isLocal: replicated is null);
        }

        return user;
    }

    /// <summary>Whether this member may not have applied the login yet. The token of an etcd 3.5 names the index before it.</summary>
    public bool IsAheadOfLog(string token) => TryParse(token, out _, out var index) && index >= member.Progress.AppliedIndex;

    internal static bool TryParse(string token, out string letters, out ulong index)
    {
        (letters, index) = (token.Length > LetterCount && token[LetterCount] == '.' ? token[..LetterCount] : "", 0);
        return letters.Length > 0 && token.Length <= LetterCount + 21
            && ulong.TryParse(token.AsSpan(LetterCount + 1), NumberStyles.None, CultureInfo.InvariantCulture, out index);
    }

    private static TokenRecord CreateRecord(string letters, string user, string passwordHash, long nowMs, TimeSpan ttl) => new(
        TokenRecord.DigestOf(letters), user, TokenRecord.DigestOf(passwordHash), nowMs, nowMs + (long)(ttl.TotalMilliseconds * 1.25));

    /// <summary>Local tokens end with the process, so the monotonic clock times them.</summary>
    private long LocalMs(long timestamp) => (long)member.Clock.GetElapsedTime(startingTimestamp: 0, timestamp).TotalMilliseconds;

    /// <summary>Finds a token that only this member times. Those of etcds are among them, as their entries have no time.</summary>
    private TokenRecord? FindLocal(string digest)
    {
        if (_localTokens.Find(digest) is { } known)
        {
            return known;
        }

        lock (_gate)
        {
            foreach (var (user, letters, hash, appliedAt) in member.V3.EtcdLogins.TakeAll())
            {
                ApplyLocally(CreateRecord(letters, user, hash, LocalMs(appliedAt), V3TokenTtl));
            }

            return _localTokens.Find(digest);
        }
    }

    /// <summary>Never throws. If the proposal fails, the next use of the token tries again.</summary>
    private async Task RenewAsync(CachedToken token, TokenRecord renewal, bool isLocal)
    {
        if (isLocal)
        {
            ApplyLocally(renewal);
        }
        else
        {
            await ProposeAsync(renewal.EncodeEntry(letters: null), authRevision: 0, CancellationToken.None);
        }

        token.EndRenewal();
    }

    private ValueTask<ProposalResult> ProposeAsync(byte[] body, ulong authRevision, CancellationToken cancellationToken) =>
        member.Proposals.ProposeRequestAsync(
            EntryKind.Authenticate, body, new(User: null, authRevision), options.RequestBytesMax, completeInline: false,
            cancellationToken);

    private void ApplyLocally(TokenRecord record)
    {
        lock (_gate)
        {
            _localTokens = _localTokens.Apply(record);
        }
    }

    private void AddToCache(string token, CachedToken cached)
    {
        if (_cache.Count >= CachedTokensMax)
        {
            _cache.Clear();
        }

        _cache[token] = cached;
    }

    /// <summary>Saves hashing a token, and its user's password hash, for each request.</summary>
    private sealed class CachedToken(string digest)
    {
        private int _isRenewing;

        public string Digest => digest;

        public byte[]? UserName { get; set; }

        /// <summary>The password hash that the token's record was last found to match.</summary>
        public string? VerifiedHash { get; set; }

        public long LastUsedMs { get; set; }

        /// <summary>Without a quorum or disk space no renewal is applied, but a token that is in use at this member goes on.</summary>
        public bool HasExpired(TokenRecord record, long nowMs) =>
            record.ExpiresAtMs <= nowMs && Math.Abs(nowMs - LastUsedMs) > (record.ExpiresAtMs - record.ProposedAtMs) * 4 / 5;

        public bool TryBeginRenewal() => Interlocked.Exchange(ref _isRenewing, 1) == 0;

        public void EndRenewal() => Volatile.Write(ref _isRenewing, 0);
    }
}
