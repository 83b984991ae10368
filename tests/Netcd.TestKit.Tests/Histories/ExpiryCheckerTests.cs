using Netcd.TestKit.Histories;
using static Netcd.TestKit.Tests.Histories.OperationBuilder;

namespace Netcd.TestKit.Tests.Histories;

public sealed class ExpiryCheckerTests
{
    private static readonly Operation Write = Set("a", 100, 200, "x", 5) with { Ttl = TimeSpan.FromSeconds(2) };

    [Theory]
    [InlineData(1_860_100)] // The TTL, minus 2% and the heartbeat delay.
    [InlineData(9_000_000)]
    public void An_expiry_after_the_TTL_passes(long seenAt)
    {
        Assert.Null(Check(seenAt, Write));
        Assert.Null(Check(seenAt, Indeterminate(Write)));
    }

    [Theory]
    [InlineData(150)]
    [InlineData(1_860_099)]
    public void An_early_expiry_is_detected(long seenAt)
    {
        Assert.StartsWith("Early: the watch showed", Check(seenAt, Write), StringComparison.Ordinal);
        Assert.NotNull(Check(seenAt, Indeterminate(Write)));
    }

    [Fact]
    public void An_expiry_of_a_key_without_a_TTL_is_detected() =>
        Assert.Contains("no TTL", Check(9_000_000, Write with { Ttl = null }), StringComparison.Ordinal);

    [Fact]
    public void An_expiry_of_a_value_that_was_never_written_is_detected() =>
        Assert.Contains("nobody wrote", Check(9_000_000, Write with { Value = "y" }), StringComparison.Ordinal);

    private static string? Check(long seenAt, Operation write) =>
        ExpiryChecker.Check([write, Get("b", 1, 2, "x", 5)], [new ObservedExpiry("the watch", Key, "x", seenAt)],
            TimeSpan.FromMilliseconds(100)).Violation;
}
