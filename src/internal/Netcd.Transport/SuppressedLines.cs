using System.Globalization;

namespace Netcd.Transport;

/// <summary>A log line suffix with the number of similar lines that were suppressed. Empty if there were none.</summary>
public readonly record struct SuppressedLines(int Count)
{
    public override string ToString() =>
        Count == 0 ? "" : string.Create(CultureInfo.InvariantCulture, $" [{Count} more like this since the last one]");
}
