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

    [Theory]
    [InlineData("s3:/bucket")]
    [InlineData("~/backup")]
    [InlineData("file:///var/s3:/bucket")]
    public void A_mistyped_url_stops_a_new_and_an_existing_member(string url) => Assert.All([false, true], memberExists =>
    {
        var refused = Assert.IsType<CommandLine.Invalid>(Read(memberExists, "--backup-url", url));

        Assert.StartsWith("--backup-url is invalid: it ", Assert.Single(refused.Problems), StringComparison.Ordinal);
    });

    [Theory]
    [InlineData("gs://bucket", "7d")]
    [InlineData("s3://", "7d")]
    [InlineData("s3:/bucket ", "7d")]
    [InlineData("s3://bucket", "7")]
    public void An_invalid_flag_stops_an_existing_member_too(string url, string retention) =>
        Assert.IsType<CommandLine.Invalid>(Read(memberExists: true, "--backup-url", url, "--backup-retention", retention));

    private static CommandLine Read(bool memberExists, params string[] arguments) =>
        CommandLine.Read(arguments, new Dictionary<string, string>(), _ => memberExists);
}
