using System.Security.Authentication;
using Netcd.Transport.Outbound;

namespace Netcd.Transport.Tests;

public sealed class PeerTlsFailuresTests
{
    [Fact]
    public void An_expired_certificate_is_one_cause_at_any_time_and_may_be_the_clock()
    {
        var (first, second) = (ExpiredAt("2028-12-29T22:48:38Z"), ExpiredAt("2028-12-29T22:48:39Z"));

        Assert.Equal(first.Cause, second.Cause);
        Assert.EndsWith(
            "22:48:38Z is after 2027-12-30T22:45:54Z; check this machine's clock, or renew the certificate at n2:2380", $"{first}");
    }

    private static PeerFailure ExpiredAt(string now) => PeerTlsFailures.Of(
        new AuthenticationException(),
        $"x509: certificate has expired or is not yet valid: current time {now} is after 2027-12-30T22:45:54Z",
        "n2:2380");
}
