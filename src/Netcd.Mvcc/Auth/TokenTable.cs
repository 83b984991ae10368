using System.Collections.Immutable;

namespace Netcd.Mvcc.Auth;

/// <summary>The simple tokens of the cluster. It follows from the log alone, and reads no clock. Immutable.</summary>
public sealed class TokenTable
{
    /// <summary>Beyond it, the token that expires first is dropped, and its client logs in again.</summary>
    public const int TokensMax = 50_000;

    public static readonly TokenTable Empty = new(
        ImmutableSortedDictionary.Create<string, TokenRecord>(StringComparer.Ordinal),
        ImmutableSortedSet.Create<TokenRecord>(Comparer<TokenRecord>.Create(static (x, y) =>
            x.ExpiresAtMs != y.ExpiresAtMs ? x.ExpiresAtMs.CompareTo(y.ExpiresAtMs) : string.CompareOrdinal(x.Digest, y.Digest))));

    private readonly ImmutableSortedDictionary<string, TokenRecord> _byDigest;
    private readonly ImmutableSortedSet<TokenRecord> _byExpiry;

    private TokenTable(ImmutableSortedDictionary<string, TokenRecord> byDigest, ImmutableSortedSet<TokenRecord> byExpiry) =>
        (_byDigest, _byExpiry) = (byDigest, byExpiry);

    public int Count => _byDigest.Count;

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
        while (table._byExpiry.Min is { } first && (first.ExpiresAtMs < record.ProposedAtMs || table.Count > TokensMax))
        {
            table = new TokenTable(table._byDigest.Remove(first.Digest), table._byExpiry.Remove(first));
        }

        return table;
    }

    internal TokenTable Set(TokenRecord record) => new(
        _byDigest.SetItem(record.Digest, record), (Find(record.Digest) is { } old ? _byExpiry.Remove(old) : _byExpiry).Add(record));
}
