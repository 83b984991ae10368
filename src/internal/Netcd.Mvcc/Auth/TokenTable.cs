using System.Collections.Immutable;

namespace Netcd.Mvcc.Auth;

/// <summary>The simple tokens of the cluster. It follows from the log alone, and reads no clock. Immutable.</summary>
public sealed class TokenTable
{
    /// <summary>Beyond it, the user with the most tokens loses the one that expires first, and its client logs in again.</summary>
    public const int TokensMax = 50_000;

    private static readonly ImmutableSortedSet<TokenRecord> None = ImmutableSortedSet.Create<TokenRecord>(Comparer<TokenRecord>.Create(
        static (x, y) =>
            x.ExpiresAtMs != y.ExpiresAtMs ? x.ExpiresAtMs.CompareTo(y.ExpiresAtMs) : string.CompareOrdinal(x.Digest, y.Digest)));

    public static readonly TokenTable Empty = new(
        ImmutableSortedDictionary.Create<string, TokenRecord>(StringComparer.Ordinal),
        None,
        ImmutableSortedDictionary.Create<string, ImmutableSortedSet<TokenRecord>>(StringComparer.Ordinal));

    private readonly ImmutableSortedDictionary<string, TokenRecord> _byDigest;
    private readonly ImmutableSortedSet<TokenRecord> _byExpiry;
    private readonly ImmutableSortedDictionary<string, ImmutableSortedSet<TokenRecord>> _byUser;

    private TokenTable(
        ImmutableSortedDictionary<string, TokenRecord> byDigest,
        ImmutableSortedSet<TokenRecord> byExpiry,
        ImmutableSortedDictionary<string, ImmutableSortedSet<TokenRecord>> byUser) =>
        (_byDigest, _byExpiry, _byUser) = (byDigest, byExpiry, byUser);

    public int Count => _byDigest.Count;

    /// <summary>When the last token expires; null without any.</summary>
    public long? LastExpiryMs => _byExpiry.Max?.ExpiresAtMs;

    /// <summary>All tokens, in the order of their digests.</summary>
    internal IEnumerable<TokenRecord> All => _byDigest.Values;

    public TokenRecord? Find(string digest) => _byDigest.GetValueOrDefault(digest);

    /// <summary>Applies a login or a renewal, and drops the tokens that had expired when it was proposed.</summary>
    public TokenTable Apply(TokenRecord record)
    {
        var table = record.User.Length > 0 ? Set(record)
            : Find(record.Digest) is { } known && known.ExpiresAtMs < record.ExpiresAtMs
                ? Set(known with { ProposedAtMs = record.ProposedAtMs, ExpiresAtMs = record.ExpiresAtMs })
            : this;
        while (table._byExpiry.Min is { } first && first.ExpiresAtMs < record.ProposedAtMs)
        {
            table = table.Remove(first);
        }

        return table.Count > TokensMax && table._byUser.Values.MaxBy(static tokens => tokens.Count)?.Min is { } evicted
            ? table.Remove(evicted)
            : table;
    }

    internal TokenTable Set(TokenRecord record) => (Find(record.Digest) is { } old ? Remove(old) : this).Add(record);

    private TokenTable Add(TokenRecord record) => new(
        _byDigest.Add(record.Digest, record),
        _byExpiry.Add(record),
        _byUser.SetItem(record.User, _byUser.GetValueOrDefault(record.User, None).Add(record)));

    private TokenTable Remove(TokenRecord record) => new(
        _byDigest.Remove(record.Digest),
        _byExpiry.Remove(record),
        _byUser[record.User].Remove(record) is { Count: > 0 } rest ? _byUser.SetItem(record.User, rest) : _byUser.Remove(record.User));
}
