using System.Text;
using Netcd.GoText;

namespace Netcd.Ctl.CommandLine;

/// <summary>Parses flags as etcdctl does: with Go's flag syntax, and also after the positional arguments.</summary>
internal static class FlagParser
{
    /// <summary>Parses the arguments into <paramref name="values"/>.</summary>
    /// <returns>The first error, in Go's words; null if there is none.</returns>
    public static string? Parse(IReadOnlyList<string> arguments, ParsedFlags values)
    {
        var scanner = new GoFlagScanner(arguments);
        while (scanner.Next() is { } given)
        {
            if (given.SyntaxError is not null || values.Find(given.Name) is not { } flag)
            {
                return given.SyntaxError ?? given.UndefinedError;
            }

            var isSwitch = flag.Kind == FlagKind.Switch;
            if (scanner.ReadValue(given, isSwitch) is not { } value)
            {
                return given.MissingValueError;
            }

            if (values.Set(flag, given.Name, value) is { } problem)
            {
                return given.InvalidValueError(GoQuote.Quote(Encoding.UTF8.GetBytes(value)), isSwitch, problem);
            }
        }

        values.Arguments = [.. scanner.Rest];
        return null;
    }

    /// <summary>Moves a command's flags before its arguments, by the rules of the library that etcdctl uses.</summary>
    /// <remarks>
    /// Scripts depend on one quirk: the word after a flag moves with it, even if the flag is a switch that takes no value.
    /// </remarks>
    public static IReadOnlyList<string> MoveFlagsFirst(IReadOnlyList<string> arguments, ParsedFlags values)
    {
        var (flags, others) = (new List<string>(), new List<string>());
        var mayBeValue = false;
        for (var i = 0; i < arguments.Count; i++)
        {
            var argument = arguments[i];
            var isFlag = FindFlag(argument, values) is not null;
            if (mayBeValue && !isFlag)
            {
                mayBeValue = false;
                flags.Add(argument);
            }
            else if (argument == "--")
            {
                others.Insert(0, "--");
                others.AddRange(arguments.Skip(i + 1));
                break;
            }
            else if (isFlag)
            {
                flags.Add(argument);
                mayBeValue = !argument.Contains('=', StringComparison.Ordinal);
            }
            else
            {
                others.Add(argument);
            }
        }

        return [.. flags, .. others];
    }

    /// <summary>Returns the flag that an argument names, or null if it is not a known flag.</summary>
    private static CommandFlag? FindFlag(string argument, ParsedFlags values)
    {
        if (argument is "-" or "--" || !argument.StartsWith('-'))
        {
            return null;
        }

        // As in etcdctl's library, a third dash is allowed.
        var name = argument.StartsWith("--", StringComparison.Ordinal) ? argument[2..] : argument;
        name = name.StartsWith('-') ? name[1..] : name;
        return values.Find(name.Split('=')[0]);
    }
}
