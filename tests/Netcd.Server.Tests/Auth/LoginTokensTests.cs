using System.Text;
using Netcd.Server.Auth;
using Netcd.Store;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Auth;

/// <summary>Which user a token authenticates, and for how long.</summary>
public sealed class LoginTokensTests
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(7);

    private readonly V2Store _store = new();
    private readonly TestClock _clock = new(new DateTimeOffset(2026, 11, 25, 0, 0, 0, TimeSpan.Zero));
    private readonly AuthRecords _records;
    private readonly LoginTokens _tokens;

    public LoginTokensTests()
    {
        _records = new AuthRecords(_store);
        _tokens = new LoginTokens(_records, _clock, Ttl);
        Put("ünä", "hash 1");
    }

    [Theory]
    [InlineData("")]
    [InlineData("pässword")]
    [InlineData("123456789 123456789 123456789 123456789 123456789 123456789 123456789 12")]
    public void Another_member_recovers_the_name_and_password_from_a_token(string password)
    {
        var token = Make("ünä", password);

        Assert.Equal(("ünä", password), Open(new LoginTokens(_records, _clock, Ttl), token));
        Assert.Equal(Make("ünä", "").Length, token.Length); // The token does not reveal the password's length.
        Assert.NotEqual(Make("ünä", password), token);
    }

    [Fact]
    public void A_token_holds_only_the_72_password_bytes_that_bcrypt_uses()
    {
        var found = Open(_tokens, Make("ünä", new string('p', 100)));

        Assert.Equal(("ünä", new string('p', 72)), found);
    }

    [Fact]
    public void A_password_change_or_user_deletion_invalidates_a_token()
    {
        var token = Make("ünä", "p");
        Put("ünä", "hash 1", roles: "\"root\"");
        Assert.NotNull(Open(_tokens, token));

        Put("ünä", "hash 2");
        Assert.Null(Open(_tokens, token));

        token = Make("ünä", "p");
        _store.Delete(AuthKeys.Users.Append("ünä"u8.ToArray()), directory: false, recursive: false, nowNs: 0);
        Assert.Null(Open(_tokens, token));
    }

    [Fact]
    public void It_expires_after_its_TTL()
    {
        var token = Make("ünä", "p");

        _clock.Advance(Ttl);
        Assert.NotNull(Open(_tokens, token));

        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(Open(_tokens, token));
    }

    [Fact]
    public void A_malformed_or_modified_token_is_rejected()
    {
        var token = Make("ünä", "p");
        Put("other", "hash 3");
        var otherToken = Make("other", "p");

        string[] others =
            ["", "!", "token.5", token[..^1], $"{token}A", token[..^8], $"{token[..100]}{otherToken[100..]}", new('A', token.Length)];
        Assert.All(others, text => Assert.Null(Open(_tokens, text)));
        for (var i = 0; i < token.Length; i++)
        {
            var changed = $"{token[..i]}{(token[i] == 'A' ? 'Q' : 'A')}{token[(i + 1)..]}";
            Assert.True(Open(_tokens, changed) is null, $"Character {i} may be another one.");
        }
    }

    private string Make(string name, string password) =>
        // Not null: the user exists.
        _tokens.Issue(_records.FindUser(Encoding.UTF8.GetBytes(name))!.User, Encoding.UTF8.GetBytes(password));

    private static (string Name, string Password)? Open(LoginTokens tokens, string token) =>
        tokens.Decrypt(Encoding.UTF8.GetBytes(token)) is { } found
            ? (Encoding.UTF8.GetString(found.Name), Encoding.UTF8.GetString(found.Password.Span))
            : null;

    private void Put(string name, string hash, string roles = "") => Assert.IsType<V2WriteResult.Done>(_store.Set(
        AuthKeys.Users.Append(Encoding.UTF8.GetBytes(name)),
        directory: false,
        Encoding.UTF8.GetBytes($$"""{"user":"{{name}}","password":"{{hash}}","roles":[{{roles}}]}"""),
        Expiration.At(0),
        nowNs: 0));
}
