using Netcd.GoText;

namespace Netcd.Store.V2.Tree;

/// <summary>Measures keys so that their sum bounds a snapshot, and the memory that they take once it is loaded.</summary>
/// <remarks>
/// A snapshot repeats the whole path at every level, and replaces invalid UTF-8 by longer text. Its escapes count too: while it is written,
/// the member holds two trees, and the log that a start must load keeps growing.
/// </remarks>
public static class NodeSize
{
    /// <summary>The memory of a node besides its name and value: three objects, and a slot in its parent.</summary>
    public const int OverheadBytes = 128;

    /// <summary>Returns what a path or value counts: its length in a snapshot.</summary>
    public static long OfText(ReadOnlySpan<byte> text) => GoJsonWriter.MeasureText(text);

    /// <summary>Returns what a key adds to the store if every level of its path is new.</summary>
    public static long OfNewKey(KeyPath path, ReadOnlySpan<byte> value)
    {
        var (bytes, pathBytes) = (OfText(value), 0L);
        var names = path.Span[1..];
        foreach (var name in names.Split((byte)'/'))
        {
            pathBytes += 1 + OfText(names[name]);
            bytes += OverheadBytes + pathBytes;
        }

        return bytes;
    }

    /// <summary>Returns the <see cref="Node.TextBytes"/> of a node.</summary>
    internal static long OfTexts(KeyPath path, ReadOnlySpan<byte> value) => OfText(path.Span) + OfText(value);
}
