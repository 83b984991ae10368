using Netcd.Server.Backup.Archiving;

namespace Netcd.Server.Tests.Backup;

public sealed class TimelineProbeTests
{
    private static readonly TimelineTag Own = new(History: 1, Term: 2, Index: 3);

    /// <summary>A letter for each member: t has the tag, n is a netcd without it, e is an etcd, and - has not responded.</summary>
    [Theory]
    [InlineData("t", true, true, true)]
    [InlineData("tt-", true, true, false)]
    [InlineData("tnn", true, false, false)]
    [InlineData("t--", false, false, false)]
    [InlineData("tee", true, true, true)]
    [InlineData("tte", true, true, true)]
    [InlineData("tne", true, false, false)]
    [InlineData("t-e", false, false, false)]
    [InlineData("tt-ee", true, true, false)]
    [InlineData("t--ee", false, false, false)]
    public void Only_members_that_can_carry_a_tag_count(string members, bool hasQuorum, bool isSpread, bool isUnanimous)
    {
        var responses = members.Where(static member => member != '-')
            .Select(static member => member == 'e' ? default((TimelineTag?, uint)?) : (member == 't' ? Own : null, 0)).ToList();

        Assert.Equal(
            new TimelineProbe(hasQuorum, isSpread, isUnanimous, Writer: 0), TimelineProbe.Of(members.Length, responses, Own, writer: 0));
    }
}
