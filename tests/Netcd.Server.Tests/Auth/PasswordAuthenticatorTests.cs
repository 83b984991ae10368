using System.Net;
using System.Text;
using Netcd.Server.Admission;
using Netcd.Server.Scheduling;
using Netcd.Server.V2.Auth;
using Netcd.Store.V2;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Auth;

/// <summary>When bcrypt runs and when a cached digest is used instead. In these tests a hash is "right:" plus the password.</summary>
[Trait("Threads", "Real")]
public sealed class PasswordAuthenticatorTests
{
    private static readonly ClientKey Home = ClientKey.Of(new IPEndPoint(IPAddress.Parse("192.0.2.1"), 0));
    private static readonly ClientKey Elsewhere = ClientKey.Of(new IPEndPoint(IPAddress.Parse("192.0.2.2"), 0));

    private readonly V2Store _store = new();
    private readonly TestClock _clock = new(new DateTimeOffset(2026, 11, 25, 0, 0, 0, TimeSpan.Zero));
    private readonly V2AuthRecords _records;
    private readonly PasswordAuthenticator _check;
    private int _verified;

    public PasswordAuthenticatorTests()
    {
        _records = new V2AuthRecords(_store);
        _check = new PasswordAuthenticator(_records, DedicatedThreads.Instance, _clock, threadsMax: 1, CountingVerify);
        Put("u", "right:pw");
    }

    [Fact]
    public async Task A_password_is_verified_once()
    {
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(LoginStatus.Verified, (await CheckAsync("u", "pw")).Status);
        }

        Assert.Equal(1, _verified);
    }

    [Fact]
    public async Task A_cached_password_check_does_not_allocate()
    {
        await CheckAsync("u", "pw");
        Assert.True(IsVerifiedSynchronously()); // Warm-up: triggers one-time allocations.

        var before = GC.GetAllocatedBytesForCurrentThread();
        var isVerified = IsVerifiedSynchronously();
        var after = GC.GetAllocatedBytesForCurrentThread();

        Assert.True(isVerified);
        Assert.Equal(before, after);

        bool IsVerifiedSynchronously()
        {
            var login = _check.CheckAsync("u"u8, "pw"u8, 0, static _ => default, static _ => CancellationToken.None);
            return login.IsCompletedSuccessfully && login.Result.Status == LoginStatus.Verified;
        }
    }

    [Fact]
    public async Task A_wrong_password_and_an_unknown_name_are_verified_each_time()
    {
        await CheckAsync("u", "pw");
        foreach (var (name, password) in new[] { ("u", "PW"), ("u", ""), ("u", "pw "), ("x", "pw"), ("", "pw"), ("u/", "pw") })
        {
            for (var i = 0; i < 2; i++)
            {
                var before = _verified;
                Assert.Equal(LoginStatus.Refused, (await CheckAsync(name, password)).Status);
                Assert.Equal(before + 1, _verified);
            }
        }

        Assert.Equal(LoginStatus.Verified, (await CheckAsync("u", "pw")).Status);
    }

    [Fact]
    public async Task A_password_change_takes_effect_immediately()
    {
        await CheckAsync("u", "pw");

        Put("u", "right:new");

        Assert.Equal(LoginStatus.Refused, (await CheckAsync("u", "pw")).Status);
        Assert.Equal(LoginStatus.Verified, (await CheckAsync("u", "new")).Status);
    }

    [Fact]
    public async Task A_role_change_or_user_deletion_invalidates_the_cached_digest()
    {
        await CheckAsync("u", "pw");
        Put("u", "right:pw", roles: "\"root\"");
        var changed = await CheckAsync("u", "pw");
        _store.Delete(V2AuthKeys.Users.Append("u"u8), directory: false, recursive: false, nowNs: 0);

        Assert.True(changed.User?.IsRoot);
        Assert.Equal(2, _verified);
        Assert.Equal(LoginStatus.Refused, (await CheckAsync("u", "pw")).Status);
        Put("u", "right:pw");
        Assert.Equal(LoginStatus.Verified, (await CheckAsync("u", "pw")).Status);
        Assert.Equal(4, _verified);
    }

    [Fact]
    public async Task A_cached_digest_that_is_not_renewed_expires_after_ten_minutes()
    {
        await CheckAsync("u", "pw");
        _clock.Advance(TimeSpan.FromMinutes(9));
        await CheckAsync("u", "pw");
        Assert.Equal(1, _verified);

        _clock.Advance(TimeSpan.FromMinutes(1) + TimeSpan.FromSeconds(1));
        await CheckAsync("u", "pw");

        Assert.Equal(2, _verified);
    }

    [Fact]
    public async Task Cached_digests_are_wiped_soon_after_they_become_invalid()
    {
        var (changed, old) = (await LogInAsync("u"), await LogInAsync("v"));

        Put("u", "right:new");
        _clock.Advance(TimeSpan.FromMinutes(1));
        Assert.False(changed.HasDigest);
        Assert.True(old.HasDigest);

        for (var minute = 0; minute < 10; minute++)
        {
            _clock.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.False(old.HasDigest);

        async Task<UserRecord> LogInAsync(string name)
        {
            Put(name, "right:pw");
            await CheckAsync(name, "pw");
            var record = _records.FindUser(Encoding.UTF8.GetBytes(name)) ?? throw new InvalidOperationException("It is there.");
            Assert.True(record.HasDigest);
            return record;
        }
    }

    [Fact]
    public async Task One_request_renews_a_cached_digest_while_the_others_still_use_it()
    {
        var (check, entered, gate) = CreateGated();
        gate.Release();
        await Check(check, "u", "pw", Home);
        await entered.WaitAsync();
        _clock.Advance(TimeSpan.FromMinutes(9.5));

        var renewing = Check(check, "u", "pw", Home);
        await entered.WaitAsync();
        var others = Enumerable.Range(0, 10).Select(_ => Check(check, "u", "pw", Home)).ToArray();
        Assert.All(others, other => Assert.True(other.IsCompletedSuccessfully));
        Assert.False(renewing.IsCompleted);
        gate.Release();
        Assert.Equal(LoginStatus.Verified, (await renewing).Status);

        _clock.Advance(TimeSpan.FromMinutes(9));
        Assert.True(Check(check, "u", "pw", Home).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task The_next_request_renews_a_digest_if_the_renewing_request_is_canceled()
    {
        var (check, entered, gate) = CreateGated();
        gate.Release();
        await Check(check, "u", "pw", Home);
        await entered.WaitAsync();
        _clock.Advance(TimeSpan.FromMinutes(9.5));
        using var source = new CancellationTokenSource();
        var canceled = check.CheckAsync("u"u8, "pw"u8, source, _ => Home, cancellation => cancellation.Token).AsTask();
        await source.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);

        var renewing = Check(check, "u", "pw", Home);
        Assert.False(renewing.IsCompleted);
        gate.Release(2);

        Assert.Equal(LoginStatus.Verified, (await renewing).Status);
    }

    [Theory]
    [InlineData("right:pw", "\"root\"", "pw")]
    [InlineData("right:new", "", "new")]
    [InlineData("right:pw", "", "pw")]
    public async Task A_known_user_and_origin_skips_ahead_of_attackers_after_a_cache_miss(
        string hash, string roles, string password)
    {
        var (check, entered, gate) = CreateGated();
        gate.Release(2);
        await Check(check, "u", "pw", Elsewhere);
        await Check(check, "u", "pw", Home); // A cache hit, which still records the origin as known.
        await entered.WaitAsync();
        gate.Wait();
        var guesses = Enumerable.Range(0, 20)
            .Select(i => Check(check, i % 2 == 0 ? "u" : "x", $"{i}", new ClientKey(0, (ulong)i)))
            .ToArray();
        await entered.WaitAsync();

        Put("u", hash, roles);
        _clock.Advance(TimeSpan.FromMinutes(11));
        var honest = Check(check, "u", password, Home);
        gate.Release(2); // One of the two is for the guess in progress.

        Assert.Equal(LoginStatus.Verified, (await honest).Status);
        Assert.InRange(guesses.Count(guess => guess.IsCompleted), 0, 1);
        gate.Release(20);
        Assert.All(await Task.WhenAll(guesses), guess => Assert.Equal(LoginStatus.Refused, guess.Status));
    }

    [Fact]
    public async Task A_role_change_during_verification_authenticates_the_updated_user()
    {
        var (check, entered, gate) = CreateGated();
        var checking = Check(check, "u", "pw", Home);
        await entered.WaitAsync();

        Put("u", "right:pw", roles: "\"root\"");
        gate.Release();

        Assert.True((await checking).User?.IsRoot);
        gate.Release();
        Assert.True((await Check(check, "u", "pw", Home)).User?.IsRoot); // The updated user has no cached digest yet.
        Assert.True(Check(check, "u", "pw", Home).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_password_change_during_verification_rejects_the_old_password()
    {
        var (check, entered, gate) = CreateGated();
        var checking = Check(check, "u", "pw", Home);
        await entered.WaitAsync();

        Put("u", "right:new");
        gate.Release();

        Assert.Equal(LoginStatus.Refused, (await checking).Status);
    }

    [Fact]
    public async Task A_crowd_in_which_each_caller_times_out_during_its_verification_gets_in_by_retrying()
    {
        string[] users = [.. Enumerable.Range(0, 100).Select(static i => $"u{i}"), "last"];
        Array.ForEach(users, user => Put(user, "right:pw"));
        var (check, entered, gate) = CreateGated();
        foreach (var user in users)
        {
            using var timeout = new CancellationTokenSource();
            var checking = check.CheckAsync(Encoding.UTF8.GetBytes(user), "pw"u8, timeout.Token, static _ => Home, static token => token);
            await entered.WaitAsync(); // The previous verification has ended.
            await timeout.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(checking.AsTask);
            gate.Release();
        }

        Assert.All(users[..^1], user => Assert.True(Check(check, user, "pw", Home).IsCompletedSuccessfully));
    }

    /// <summary>Creates an authenticator that signals when a verification starts, then blocks on a gate.</summary>
    private (PasswordAuthenticator Check, SemaphoreSlim Entered, SemaphoreSlim Gate) CreateGated()
    {
        var entered = new SemaphoreSlim(initialCount: 0);
        var gate = new SemaphoreSlim(initialCount: 0);
        var records = new V2AuthRecords(_store);
        var check = new PasswordAuthenticator(records, DedicatedThreads.Instance, _clock, threadsMax: 1, (password, hash) =>
        {
            entered.Release();
            gate.Wait();
            return hash == $"right:{Encoding.UTF8.GetString(password)}";
        });
        return (check, entered, gate);
    }

    private static Task<LoginResult> Check(PasswordAuthenticator check, string name, string password, ClientKey origin) =>
        check.CheckAsync(
            Encoding.UTF8.GetBytes(name), Encoding.UTF8.GetBytes(password), origin, from => from, _ => CancellationToken.None)
        .AsTask();

    private bool CountingVerify(ReadOnlySpan<byte> password, string hash)
    {
        Interlocked.Increment(ref _verified);
        return hash == $"right:{Encoding.UTF8.GetString(password)}";
    }

    private ValueTask<LoginResult> CheckAsync(string name, string password) => _check.CheckAsync(
        Encoding.UTF8.GetBytes(name), Encoding.UTF8.GetBytes(password), 0, _ => default, _ => CancellationToken.None);

    private void Put(string name, string hash, string roles = "") => Assert.IsType<V2WriteResult.Done>(_store.Set(
        V2AuthKeys.Users.Append(Encoding.UTF8.GetBytes(name)),
        directory: false,
        Encoding.UTF8.GetBytes($$"""{"user":"{{name}}","password":"{{hash}}","roles":[{{roles}}]}"""),
        Expiration.At(0),
        nowNs: 0));
}
