using Netcd.Http.Http2;

namespace Netcd.Http.Tests.Http2;

public sealed class PingPolicyTests
{
    private const int PingAckBytes = 17;

    [Theory]
    [InlineData(1, true, 0, true)]
    [InlineData(6, true, 0, false)]
    [InlineData(6, false, 0, true)] // Without streams the limit is two hours.
    [InlineData(7201, false, 0, false)]
    [InlineData(1, true, 40, false)] // A response resets the strikes.
    public void Five_early_pings_violate_the_policy(int intervalSeconds, bool hasStream, int responseBytes, bool isViolated)
    {
        var time = new Seconds();
        var policy = new PingPolicy(TimeSpan.FromSeconds(5), time);
        if (hasStream)
        {
            policy.OnStreamOpened();
        }

        for (var i = 0; i < 5; i++)
        {
            policy.OnPing();
            policy.OnSent(PingAckBytes + responseBytes);
            time.Now += intervalSeconds;
        }

        Assert.Equal(isViolated, policy.IsViolated);
    }

    private sealed class Seconds : TimeProvider
    {
        public long Now { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Now;
    }
}
