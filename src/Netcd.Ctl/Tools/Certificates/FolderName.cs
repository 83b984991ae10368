using System.Globalization;
using System.Text;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary>Maps the name of a member or client to a folder name that is safe on every system and in every shell.</summary>
internal static class FolderName
{
    private const int LengthMax = 240;

    /// <summary>Writes each other byte as <c>%XX</c>.</summary>
    public static string Of(string name)
    {
        if (name.Length == 0 || name.Trim() != name || !IsPrintable(name))
        {
            throw CommandException.Usage($"{GoStrings.Quote(name)} is no name: it must be printable UTF-8, without blanks at its ends");
        }

        var bytes = Encoding.UTF8.GetBytes(name);
        var folder = new StringBuilder();
        foreach (var (index, unit) in bytes.Index())
        {
            var letter = (char)unit;
            var isInside = index > 0 && index < bytes.Length - 1;
            var isSafe = char.IsAsciiLetterOrDigit(letter) || letter is '_' || (isInside && letter is '.' or '-' or '@');
            folder.Append(isSafe && (index > 0 || !IsWindowsDevice(name)) ? $"{letter}" : $"%{unit:X2}");
        }

        return folder.Length <= LengthMax ? folder.ToString() : throw CommandException.Usage($"the name {name} is too long for a folder");
    }

    public static string NameOf(string folder) => Uri.UnescapeDataString(folder);

    /// <summary>Whether a text stays on one line and shows all that it has.</summary>
    public static bool IsPrintable(string text) => text.EnumerateRunes().All(rune => rune != Rune.ReplacementChar
        && Rune.GetUnicodeCategory(rune) is not
            (UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator));

    private static bool IsWindowsDevice(string name) => name.Split('.')[0].ToUpperInvariant()
        is "CON" or "PRN" or "AUX" or "NUL" or ['C', 'O', 'M', >= '0' and <= '9'] or ['L', 'P', 'T', >= '0' and <= '9'];
}
