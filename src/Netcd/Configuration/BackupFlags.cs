using System.Globalization;
using Microsoft.Extensions.Logging;
using Netcd.AzureBlobs;
using Netcd.Disk.Objects;
using Netcd.Flags;
using Netcd.GoText;
using Netcd.S3;
using Netcd.Server.Options;

namespace Netcd.Configuration;

/// <summary>The flags of the continuous backup.</summary>
internal static class BackupFlags
{
    private const string NoUrl = "none";

    public static readonly Flag<string> Url = new(
        "backup-url", "", FlagReaders.Text,
        "Directory, s3://bucket/prefix or azblob://container/prefix for a continuous backup; the same on all members. none ends it.");

    public static readonly Flag<TimeSpan> Retention = V3FlagReaders.Late<TimeSpan>(
        "backup-retention", "7d", ParseRetention, "a time such as 7d or 36h",
        "How far back the backup can restore, such as 7d or 36h. Without the flag, a longer one that was set before stays.");

    public static readonly Flag<KeepRule> Keep = V3FlagReaders.Late<KeepRule>(
        "backup-keep", "none", KeepRule.Parse, "numbers such as daily=14,weekly=8,monthly=12",
        "Points that the backup keeps beyond its retention, such as daily=14,weekly=8,monthly=12.");

    public static readonly Flag<string> KeyFile = new(
        "backup-key-file", "", FlagReaders.Text, "File with 64 hexadecimal digits: the key that encrypts the backup.");

    public static IReadOnlyList<Flag> All { get; } = [Url, Retention, Keep, KeyFile];

    /// <summary>Whether the operator has ended the backup on purpose. An empty value may come from a template that has failed.</summary>
    public static bool IsEnded(FlagValues flags) => flags.Get(Url).Equals(NoUrl, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns where the backup is; empty for none.</summary>
    public static string UrlOf(FlagValues flags) => IsEnded(flags) ? "" : flags.Get(Url);

    public static ArchiveOptions? Read(FlagValues flags) => UrlOf(flags) is { Length: > 0 } url
        ? new ArchiveOptions(url)
        {
            KeyFile = flags.Get(KeyFile),
            Retention = flags.IsSet(Retention) ? flags.Get(Retention) : null,
            Keep = flags.Get(Keep),
            OpenBucket = OpenBucket,
        }
        : null;

    public static IEnumerable<string> Problems(FlagValues flags)
    {
        var url = UrlOf(flags);
        if (url.Length == 0)
        {
            return flags.Get(KeyFile).Length > 0 && !IsEnded(flags)
                ? [$"{flags.NameOf(KeyFile)} has no effect without {Url}: there would be no backup"]
                : [];
        }

        return ObjectStores.FindProblem(url) is { } problem
            ? [$"{flags.NameOf(Url)} is invalid: {problem}"]
            : flags.LateProblems(Retention).Concat(flags.LateProblems(Keep));
    }

    public static IEnumerable<StartupNote> Notes(FlagValues flags) =>
        ObjectStores.FindWarning(UrlOf(flags)) is { } warning ? [new(LogLevel.Warning, $"{flags.NameOf(Url)}: {warning}")] : [];

    private static IObjectStore OpenBucket(BucketUrl url) =>
        url.IsAzure ? new AzureObjectStore(url, ReadVariable) : new S3ObjectStore(url, ReadVariable);

    private static string ReadVariable(string name) => Environment.GetEnvironmentVariable(name) ?? "";

    private static TimeSpan? ParseRetention(string text) =>
        text is [.. var number, 'd'] && ushort.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var days) && days > 0
            ? TimeSpan.FromDays(days)
            : GoDuration.TryParse(text, out var time) && time > TimeSpan.Zero ? time : null;
}
