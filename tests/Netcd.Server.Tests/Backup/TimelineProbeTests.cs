using Netcd.Server.Backup.Archiving;

namespace Netcd.Server.Tests.Backup;

public sealed class TimelineProbeTests
{
    private static readonly TimelineTag Own = new(History: 1, Term: 2, Index: 3);

    /// <summary>A letter for each member: t has the tag, n is a netcd without it, e is an etcd, and - has not responded.</summary>
    [Theory]
    [InlineData("t", true, true)]
    [InlineData("tt-", true, true)]
    [InlineData("tnn", true, false)]
    [InlineData("t--", false, false)]
    [InlineData("tee", true, true)]
    [InlineData("tte", true, true)]
    [InlineData("tne", true, false)]
    [InlineData("t-e", false, false)]
    [InlineData("tt-ee", true, true)]
    [InlineData("t--ee", false, false)]
    public void Only_members_that_can_carry_a_tag_count(string members, bool hasQuorum, bool isSpread)
    {
        var responses = members.Where(static member => member != '-')
            .Select(static member => member == 'e' ? default((TimelineTag?, uint)?) : (member == 't' ? Own : null, 0)).ToList();

        Assert.Equal(new TimelineProbe(hasQuorum, isSpread, Writer: 0), TimelineProbe.Of(members.Length, responses, Own, writer: 0));
    }
}
