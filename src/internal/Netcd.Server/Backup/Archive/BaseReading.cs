using System.Globalization;

namespace Netcd.Server.Backup.Archive;

/// <summary>The record that somebody has read the content of one base or kept point. Only a fault's text is not in its name.</summary>
/// <param name="Base">What was read.</param>
/// <param name="TimeMs">When, in Unix time.</param>
/// <param name="IsRestore">Whether it was restored, with the writes after it. Otherwise a member has compared its checksums.</param>
internal sealed record BaseReading(BaseName Base, long TimeMs, bool IsRestore)
{
    public const string Folder = "readings/";

    public bool IsDamaged { get; init; }

    /// <summary>The part at which an unfinished reading continues; null if it has ended.</summary>
    public int? NextPart { get; init; }

    /// <summary>Returns null for the name of anything else.</summary>
    public static BaseReading? Parse(string name)
    {
        if (name.Split('/') is not [_, var subject, var record] || record.Split('.') is not [var time, var kind, var result]
            || !long.TryParse(time, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var timeMs))
        {
            return null;
        }

        var root = subject.Contains('=', StringComparison.Ordinal) ? ArchiveStore.KeptFolder : "";
        var parsed = BaseName.Parse($"{root}{ArchiveStore.BaseFolder}{subject}") is not { } read ? null
            : new BaseReading(read, timeMs, IsRestore: kind == "restore")
            {
                IsDamaged = result == "damaged",
                NextPart = ChainName.ReadNumbers(result) is [<= int.MaxValue and var part] ? (int)part : null,
            };
        return parsed?.ToString() == name ? parsed : null;
    }

    public override string ToString() => $"{Folder}{Base}/{TimeMs:x16}.{(IsRestore ? "restore" : "checksums")}."
        + (NextPart is { } part ? $"{part:x8}" : IsDamaged ? "damaged" : "intact");
}
