using Netcd.Console.History;
using Netcd.TestKit.Time;

namespace Netcd.Console.Tests.Serving;

public sealed class RevisionTimesTests : IDisposable
{
    private const long Start = 1000;

    private readonly TestClock _clock = new(DateTimeOffset.FromUnixTimeSeconds(Start).AddMilliseconds(300));
    private readonly RevisionTimes _times;
    private long? _revision;

    public RevisionTimesTests() => _times = new RevisionTimes(_clock, () => _revision);

    public void Dispose() => _times.Dispose();

    [Fact]
    public void Each_second_has_its_revision_unless_the_member_may_have_been_behind()
    {
        Pass(5, 5, 9, null, 12);

        Assert.Equal([null, 5, 5, 9, null, 12, null], Find(seconds: 7));
    }

    [Fact]
    public void Seconds_that_were_skipped_are_known_only_if_nothing_was_written()
    {
        Pass(5);
        _clock.StepWallClock(TimeSpan.FromSeconds(1));
        Pass(5);
        _clock.StepWallClock(TimeSpan.FromSeconds(1));
        Pass(6);

        Assert.Equal([null, 5, 5, 5, null, 6], Find(seconds: 6));
    }

    [Fact]
    public void A_clock_that_is_set_back_ends_the_earlier_times()
    {
        Pass(5, 6, 7, 8);
        _clock.StepWallClock(TimeSpan.FromSeconds(-3));
        Pass(8);

        Assert.Equal([null, null, 8, null], Find(seconds: 4));
    }

    private void Pass(params long?[] revisions)
    {
        foreach (var revision in revisions)
        {
            _revision = revision;
            _clock.Advance(TimeSpan.FromSeconds(1));
        }
    }

    private IEnumerable<long?> Find(int seconds) => Enumerable.Range(0, seconds).Select(second => _times.Find(Start + second));
}
