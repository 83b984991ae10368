using System.Text;
using Netcd.GoText;

namespace Netcd.Ctl.CommandLine;

/// <summary>Reads flags as etcdctl does, which has Go's grammar and also takes flags behind the arguments.</summary>
internal static class FlagParser
{
    private const string Unknown = "flag provided but not defined: -";

    /// <summary>Fills in the values.</summary>
    /// <returns>The first mistake in Go's words; null if there is none.</returns>
    public static string? Parse(IReadOnlyList<string> arguments, ParsedFlags values)
    {
        var next = 0;
        while (next < arguments.Count && arguments[next] is { Length: > 1 } argument && argument[0] == '-')
        {
            next++;
            if (argument == "--")
            {
                break;
            }

            var text = argument[(argument.StartsWith("--", StringComparison.Ordinal) ? 2 : 1)..];
            if (text[0] is '-' or '=')
            {
                return $"bad flag syntax: {argument}";
            }

            var equals = text.IndexOf('=', StringComparison.Ordinal);
            var name = equals < 0 ? text : text[..equals];
            if (values.Find(name) is not { } flag)
            {
                return Unknown + name;
            }

            var value = equals >= 0 ? text[(equals + 1)..]
                : flag.Kind == FlagKind.Switch ? "true"
                : next < arguments.Count ? arguments[next++]
                : null;
            if (value is null)
            {
                return $"flag needs an argument: -{name}";
            }

            if (values.Give(flag, name, value) is { } problem)
            {
                var quoted = GoQuote.Quote(Encoding.UTF8.GetBytes(value));
                return flag.Kind == FlagKind.Switch
                    ? $"invalid boolean value {quoted} for -{name}: {problem}"
                    : $"invalid value {quoted} for flag -{name}: {problem}";
            }
        }

        values.Arguments = [.. arguments.Skip(next)];
        return null;
    }

    /// <summary>The flag that a mistake is about, if nobody knows it; else null.</summary>
    public static string? UnknownFlagIn(string mistake) => mistake.StartsWith(Unknown, StringComparison.Ordinal) ? mistake[Unknown.Length..] : null;

    /// <summary>Puts the flags of a command before its arguments, by the rules of the library that etcdctl uses.</summary>
    /// <remarks>
    /// Its odd side is kept for the commands of etcdctl, since scripts are written around it: the word behind a flag moves with it
    /// even if the flag is a switch, which takes none.
    /// </remarks>
    public static IReadOnlyList<string> FlagsFirst(IReadOnlyList<string> arguments, ParsedFlags values, bool isOfEtcdctl)
    {
        var (flags, others) = (new List<string>(), new List<string>());
        var mayBeValue = false;
        for (var place = 0; place < arguments.Count; place++)
        {
            var argument = arguments[place];
            var flag = FindFlag(argument, values);
            var isFlag = flag is not null;
            if (mayBeValue && !isFlag)
            {
                mayBeValue = false;
                flags.Add(argument);
            }
            else if (argument == "--")
            {
                others.Insert(0, "--");
                others.AddRange(arguments.Skip(place + 1));
                break;
            }
            else if (isFlag)
            {
                flags.Add(argument);
                mayBeValue = !argument.Contains('=', StringComparison.Ordinal) && (isOfEtcdctl || flag!.Kind != FlagKind.Switch);
            }
            else
            {
                others.Add(argument);
            }
        }

        return [.. flags, .. others];
    }

    /// <summary>The flag that a word names; null if it is something else.</summary>
    public static CommandFlag? FindFlag(string argument, ParsedFlags values)
    {
        if (argument is "-" or "--" || !argument.StartsWith('-'))
        {
            return null;
        }

        // Two dashes may be followed by a third, as in the original.
        var name = argument.StartsWith("--", StringComparison.Ordinal) ? argument[2..] : argument;
        name = name.StartsWith('-') ? name[1..] : name;
        return values.Find(name.Split('=')[0]);
    }
}
