using Netcd.Configuration;

namespace Netcd.Tests.Configuration;

public sealed class BackupFlagsTests
{
    [Theory]
    [InlineData("7d", 168)]
    [InlineData("36h", 36)]
    [InlineData("365d", 8760)]
    public void A_retention_is_in_days_or_a_duration(string text, int hours) =>
        Assert.Equal(TimeSpan.FromHours(hours), BackupFlags.Retention.Read(text));

    [Theory]
    [InlineData("7")]
    [InlineData("0d")]
    [InlineData("0s")]
    [InlineData("-1h")]
    [InlineData("a week")]
    public void A_retention_without_a_unit_or_a_length_is_refused(string text) => Assert.NotNull(BackupFlags.Retention.FindProblem(text));
}
