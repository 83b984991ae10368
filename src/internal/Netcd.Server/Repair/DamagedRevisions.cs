using System.Globalization;
using Netcd.Disk;
using Netcd.Disk.Backend.InPlace;

namespace Netcd.Server.Repair;

/// <summary>How a member tells its peers what its state lacks: a revision for each damaged place, as in <c>9.0 12.3</c>.</summary>
internal static class DamagedRevisions
{
    /// <summary>No store has this revision. It stands for all that single values do not mend.</summary>
    public const string Unknown = "0.0";

    /// <summary>Returns null if <c>db</c> is sound.</summary>
    public static string? Format(IEnumerable<Damage> places) => string.Join(
        ' ',
        from place in places
        where place.Part == DamagedPart.Backend
        select place.Revisions is var (first, _) ? $"{first.Main}.{first.Sub}" : Unknown) is { Length: > 0 } text ? text : null;

    public static IEnumerable<RevisionId> Parse(string text) =>
        from word in text.Split(' ')
        select word.Split('.') is [var main, var sub] ? new RevisionId(NumberOf(main), NumberOf(sub)) : default;

    private static long NumberOf(string digits) => long.TryParse(digits, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
