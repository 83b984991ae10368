using System.Text;
using System.Text.RegularExpressions;
using Netcd.Platform;

namespace Netcd.TestKit.Files;

/// <summary>Finds and damages a text in the first megabyte of a real file, also of one that a member has locked.</summary>
public static class FileText
{
    public static bool Has(string path, string text) => OffsetsOf(path, text).Count > 0;

    /// <summary>Changes a byte of each copy of a text, used or free.</summary>
    public static void Flip(string path, string text)
    {
        var offsets = OffsetsOf(path, text) is [_, ..] found ? found : throw new InvalidOperationException($"{path} has no {text}.");
        using var file = SystemFiles.Current.OpenUnlocked(path, FileAccess.Write);
        offsets.ForEach(offset => RandomAccess.Write(file, "!"u8, offset + 1));
    }

    private static List<int> OffsetsOf(string path, string text)
    {
        using var file = SystemFiles.Current.OpenUnlocked(path, FileAccess.Read);
        var bytes = new byte[1 << 20];
        var content = Encoding.Latin1.GetString(bytes, 0, RandomAccess.Read(file, bytes, fileOffset: 0));
        return [.. Regex.Matches(content, Regex.Escape(text)).Select(static match => match.Index)];
    }
}
