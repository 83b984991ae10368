using Netcd.Configuration;
using Netcd.Server.Options;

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

    [Theory]
    [InlineData(null, null)]
    [InlineData("", null)]
    [InlineData("7d", 7)]
    public void Only_a_retention_with_a_value_counts_as_given(string? variable, int? days)
    {
        var variables = new Dictionary<string, string>(variable is null ? [] : [new("ETCD_BACKUP_RETENTION", variable)]);

        Assert.Equal(days, OptionsOf(CommandLine.Read(["--backup-url=s3://bucket"], variables, _ => true)).Archive!.Retention?.Days);
    }

    [Theory]
    [InlineData("none", true)]
    [InlineData("None", true)]
    [InlineData("", false)]
    public void Only_the_word_none_ends_the_backup(string url, bool ends)
    {
        var options = OptionsOf(Read(memberExists: true, $"--backup-url={url}"));

        Assert.Equal((null, ends), (options.Archive, options.EndsBackup));
    }

    private static MemberOptions OptionsOf(CommandLine line) =>
        MemberOptionsFactory.Create(Assert.IsType<CommandLine.RunServer>(line).Settings);

    private static CommandLine Read(bool memberExists, params string[] arguments) =>
        CommandLine.Read(arguments, new Dictionary<string, string>(), _ => memberExists);
}
