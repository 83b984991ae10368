using System.Text;
using Netcd.Ctl.Output;
using Netcd.Platform;

namespace Netcd.Ctl.CommandLine;

/// <summary>Accesses this process's command line as the kernel stores it, where every user can read it.</summary>
internal static class ProcessCommandLine
{
    private static readonly byte[]? Line = SystemProcess.Current.ReadCommandLine();
    private static readonly string[] FlagsWithPassword = ["username", "u", "to-username", "user", "dest-user"];
    private static readonly string[] PasswordFlags = ["password", "dest-password", "new-user-password", "auth-jwt-token"];

    /// <summary>Returns the name that the program was invoked as, with its path.</summary>
    public static string InvokedAs() => Line is null ? Environment.GetCommandLineArgs()[0] : Encoding.UTF8.GetString(Line).Split('\0')[0];

    /// <summary>
    /// Returns the arguments with invalid UTF-8 bytes preserved. <paramref name="decoded"/> holds them as .NET decoded them.
    /// </summary>
    public static string[] WithRawBytes(string[] decoded)
    {
        if (Line is null || !decoded.Any(word => word.Contains('\ufffd', StringComparison.Ordinal)))
        {
            return decoded;
        }

        var words = new List<string>();
        var rest = Line.AsSpan();
        while (rest.IndexOf((byte)0) is var end and >= 0)
        {
            words.Add(ArgumentBytes.Decode(rest[..end]));
            rest = rest[(end + 1)..];
        }

        return [.. words.TakeLast(decoded.Length)];
    }

    /// <summary>Overwrites the passwords in the command line, so that process listings do not show them.</summary>
    public static void HidePasswords()
    {
        if (PasswordsIn(Line ?? []).ToArray() is [_, ..] ranges)
        {
            SystemProcess.Current.MaskCommandLine(ranges);
        }
    }

    /// <summary>Finds the passwords: the values of password flags, and what follows the colon in a user flag or a new user.</summary>
    internal static IEnumerable<Range> PasswordsIn(byte[] line)
    {
        var (begin, previous) = (0, "");
        while (begin < line.Length)
        {
            var end = Array.IndexOf(line, (byte)0, begin);
            end = end < 0 ? line.Length : end;
            var word = Encoding.Latin1.GetString(line, begin, end - begin);
            var equals = word.StartsWith('-') ? word.IndexOf('=', StringComparison.Ordinal) : -1;
            var isValue = IsFlagWithPassword(previous) || (equals > 0 && IsFlagWithPassword(word[..equals])) || previous == "add";
            var colon = isValue ? word.IndexOf(':', Math.Max(equals, 0)) : -1;
            if (IsOneOf(PasswordFlags, previous) || (equals > 0 && IsOneOf(PasswordFlags, word[..equals])))
            {
                yield return (begin + (IsOneOf(PasswordFlags, previous) ? 0 : equals + 1))..end;
            }
            else if (colon >= 0)
            {
                yield return (begin + colon + 1)..end;
            }

            (begin, previous) = (end + 1, word);
        }
    }

    private static bool IsFlagWithPassword(string word) => IsOneOf(FlagsWithPassword, word);

    private static bool IsOneOf(string[] flags, string word) => word.StartsWith('-') && flags.Contains(word.TrimStart('-'));
}
