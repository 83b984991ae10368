namespace Netcd.EndToEnd.Tests.Chaos.Load.V3;

public sealed class LockHistoryTests
{
    [Theory]
    [InlineData(7, "b", null)]
    [InlineData(6, "b", "two clients held the lock at once")]
    [InlineData(7, "a", "the lock was granted to a key that was not the oldest")]
    public void A_grant_must_follow_the_last_write_of_the_previous_holder(ulong granted, string firstKey, string? violation)
    {
        var history = new LockHistory();
        history.Add(new("b", granted, firstKey, Created: 3, Written: 8));
        history.Add(new("a", Granted: 2, FirstKey: "a", Created: 2, Written: 6));

        Assert.Equal(violation, history.Check().Violation?.Split(':')[0]);
    }
}
