using Netcd.Server.Admission;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Auth;

public sealed class KnownLoginsTests
{
    private static readonly ClientKey Home = new(0, 1);
    private static readonly ClientKey Elsewhere = new(0, 2);

    private readonly TestClock _clock = new(new DateTimeOffset(2026, 11, 25, 0, 0, 0, TimeSpan.Zero));
    private readonly KnownLogins _known;

    public KnownLoginsTests() => _known = new KnownLogins(_clock);

    [Fact]
    public void A_user_is_known_only_at_origins_of_earlier_logins()
    {
        RecordLogin("u", Home);

        Assert.True(_known.Contains("u", Home));
        Assert.False(_known.Contains("u", Elsewhere));
        Assert.False(_known.Contains("v", Home));
    }

    [Fact]
    public void An_entry_expires_after_two_idle_days_unless_it_is_used_daily()
    {
        RecordLogin("away", Home);
        RecordLogin("daily", Home);
        for (var day = 0; day < 5; day++)
        {
            Assert.True(_known.Contains("daily", Home));
            Assert.Equal(day < 2, _known.Contains("away", Home));
            _clock.Advance(TimeSpan.FromHours(25));
            RecordLogin("daily", Home);
        }
    }

    [Fact]
    public void All_entries_expire_after_two_days_without_any_login()
    {
        RecordLogin("u", Home);

        _clock.Advance(TimeSpan.FromHours(49));

        Assert.False(_known.Contains("u", Home));
    }

    [Fact]
    public void The_set_is_bounded_and_keeps_frequently_used_entries()
    {
        RecordLogin("once", Home);
        for (var i = 0; i < 5 * KnownLogins.GenerationSize; i++)
        {
            RecordLogin("wanderer", new ClientKey((ulong)i, 0));
            RecordLogin("u", Home);
        }

        var retained = Enumerable.Range(0, 5 * KnownLogins.GenerationSize)
            .Count(i => _known.Contains("wanderer", new ClientKey((ulong)i, 0)));
        Assert.InRange(retained, KnownLogins.GenerationSize - 1, (2 * KnownLogins.GenerationSize) - 1);
        Assert.True(_known.Contains("u", Home));
        Assert.False(_known.Contains("once", Home));
    }

    private void RecordLogin(string user, ClientKey origin) => _known.Record(user, origin, _clock.GetTimestamp());
}
