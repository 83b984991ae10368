using System.Text;
using Netcd.Server.Auth;
using Netcd.Store;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Auth;

/// <summary>Whom a token lets in, and until when.</summary>
public sealed class LoginTokensTests
{
    private static readonly TimeSpan Ttl = TimeSpan.FromMinutes(7);

    private readonly KeyStore _store = new();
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
    public void Another_member_finds_name_and_password_in_it(string password)
    {
        var token = Make("ünä", password);

        Assert.Equal(("ünä", password), Open(new LoginTokens(_records, _clock, Ttl), token));
        Assert.Equal(Make("ünä", "").Length, token.Length); // It does not tell how long the password is.
        Assert.NotEqual(Make("ünä", password), token);
    }

    [Fact]
    public void Of_a_password_it_has_what_counts()
    {
        var found = Open(_tokens, Make("ünä", new string('p', 100)));

        Assert.Equal(("ünä", new string('p', 72)), found);
    }

    [Fact]
    public void It_ends_with_the_password_and_with_the_user()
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
    public void Any_other_text_is_none()
    {
        var token = Make("ünä", "p");
        Put("other", "hash 3");
        var ofOther = Make("other", "p");

        string[] others = ["", "!", "token.5", token[..^1], $"{token}A", token[..^8], $"{token[..100]}{ofOther[100..]}", new('A', token.Length)];
        Assert.All(others, text => Assert.Null(Open(_tokens, text)));
        for (var i = 0; i < token.Length; i++)
        {
            var changed = $"{token[..i]}{(token[i] == 'A' ? 'Q' : 'A')}{token[(i + 1)..]}";
            Assert.True(Open(_tokens, changed) is null, $"Character {i} may be another one.");
        }
    }

    private string Make(string name, string password) =>
        _tokens.Make(_records.FindUser(Encoding.UTF8.GetBytes(name))!.User, Encoding.UTF8.GetBytes(password)); // He is there.

    private static (string Name, string Password)? Open(LoginTokens tokens, string token) =>
        tokens.Open(Encoding.UTF8.GetBytes(token)) is { } found
            ? (Encoding.UTF8.GetString(found.Name), Encoding.UTF8.GetString(found.Password.Span))
            : null;

    private void Put(string name, string hash, string roles = "") => Assert.IsType<StoreResult.Done>(_store.Set(
        AuthKeys.Users.Append(Encoding.UTF8.GetBytes(name)),
        directory: false,
        Encoding.UTF8.GetBytes($$"""{"user":"{{name}}","password":"{{hash}}","roles":[{{roles}}]}"""),
        Expiration.At(0),
        nowNs: 0));
}
