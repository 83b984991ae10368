using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Persistence;
using Netcd.Wire;

namespace Netcd.Mvcc.Tests.Auth;

public sealed class TokenTableTests
{
    [Fact]
    public void A_renewal_extends_a_known_token_and_creates_none()
    {
        var table = TokenTable.Empty.Apply(Login(1, atMs: 0)).Apply(Renewal(1, atMs: 50)).Apply(Renewal(2, atMs: 60));

        Assert.Equal(Login(1, atMs: 50), table.Find(Digest(1)));
        Assert.Equal(1, table.Count);
        Assert.Equal(Login(1, atMs: 50), table.Apply(Renewal(1, atMs: 10)).Find(Digest(1)));
    }

    [Fact]
    public void A_login_drops_the_tokens_that_have_expired()
    {
        var table = TokenTable.Empty.Apply(Login(1, atMs: 0)).Apply(Login(2, atMs: 50)).Apply(Login(3, atMs: 101));

        Assert.Equal((2, null), (table.Count, table.Find(Digest(1))));
    }

    [Fact]
    public void Beyond_the_limit_the_user_with_the_most_tokens_loses_the_oldest()
    {
        var other = Login(0, atMs: 0) with { User = "other" };
        var table = Enumerable.Range(1, TokenTable.TokensMax)
            .Aggregate(TokenTable.Empty.Apply(other), static (table, number) => table.Apply(Login(number, atMs: 1)));

        Assert.Equal((TokenTable.TokensMax, other, null), (table.Count, table.Find(Digest(0)), table.Find(Digest(1))));
    }

    [Fact]
    public void Tokens_survive_a_snapshot_and_end_when_authentication_is_disabled()
    {
        var auth = new AuthStore();
        auth.Apply("", V3CommandCodec.DecodeBody(EntryKind.Authenticate, Login(1, atMs: 5).EncodeEntry("letters")));
        var (snapshot, loader) = (auth.Store.Freeze(), new MvccLoader());
        auth.Change(new(EntryKind.AuthDisable));
        foreach (var bucket in MvccLoader.Buckets)
        {
            snapshot.Read(bucket, (key, value) => loader.Add(bucket, key, value));
        }

        var bound = Login(1, atMs: 5) with { PasswordDigest = TokenRecord.DigestOf(auth.Store.Auth.Users["u"].PasswordHash) };
        Assert.Equal(bound, loader.Finish().Tokens.Find(Digest(1)));
        Assert.Equal(0, auth.Store.Tokens.Count);
    }

    private static string Digest(int number) => $"{number:X64}";

    private static TokenRecord Login(int number, long atMs) => new(Digest(number), "u", Digest(0), atMs, atMs + 100);

    private static TokenRecord Renewal(int number, long atMs) => Login(number, atMs) with { User = "", PasswordDigest = "" };
}
