using System.Globalization;

namespace Netcd.Raft;

/// <summary>Names all that follows from one bootstrap or restore. Two histories may share their cluster ID (decision 87).</summary>
/// <param name="BaseRevision">The v3 revision before the first election; 0 if it is unknown.</param>
/// <param name="Value">The random number that a leader has chosen; 0 if the member knows of none.</param>
public readonly record struct HistoryId(ulong BaseRevision, ulong Value)
{
    /// <summary>Whether the member has begun with restored keys, and has yet to learn a value.</summary>
    public bool IsFreshRestore => Value == 0 && BaseRevision > 1;

    /// <summary>Reads the output of <see cref="ToString"/>. Anything else gives the default, which conflicts with nothing.</summary>
    public static HistoryId Parse(string? text) => text?.Split('-') is [var valueText, var revisionText]
        && ulong.TryParse(valueText, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value)
        && ulong.TryParse(revisionText, NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
            ? new HistoryId(revision, value)
            : default;

    /// <summary>Whether the two are proven to be different histories.</summary>
    public bool ConflictsWith(HistoryId other) =>
        Value != 0 && other.Value != 0 ? Value != other.Value
        : BaseRevision != 0 && other.BaseRevision != 0 ? BaseRevision != other.BaseRevision
        : (IsFreshRestore && other.Value != 0) || (other.IsFreshRestore && Value != 0);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Value:x}-{BaseRevision}");
}
