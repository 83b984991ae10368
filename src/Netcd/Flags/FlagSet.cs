namespace Netcd.Flags;

/// <summary>
/// Parses a command line with the grammar of Go's flag package, as etcd does: "-name x", "--name x" or "--name=x". A boolean never
/// consumes the next argument. "--" or the first positional argument ends the flags.
/// </summary>
/// <remarks>Go stops at the first error. This parser continues, so that the user sees all errors at once.</remarks>
internal sealed class FlagSet(IEnumerable<Flag> flags)
{
    private readonly Dictionary<string, Flag> _flags = flags.ToDictionary(flag => flag.Name, StringComparer.Ordinal);

    public ParsedArguments Parse(IReadOnlyList<string> arguments)
    {
        var parsed = new ParsedArguments();
        var next = 0;
        while (next < arguments.Count && IsFlag(arguments[next]))
        {
            var argument = arguments[next++];
            if (argument == "--")
            {
                break;
            }

            ReadFlag(argument, arguments, ref next, parsed);
            if (parsed.HelpRequested)
            {
                return parsed;
            }
        }

        parsed.Positional.AddRange(arguments.Skip(next));
        return parsed;
    }

    /// <summary>Returns the arguments with "***" for the values of secret flags.</summary>
    public IEnumerable<string> MaskSecrets(IReadOnlyList<string> arguments) => arguments.Select((argument, position) =>
        position > 0 && IsSecret(arguments[position - 1]) ? "***"
        : Split(argument) is (var name, not null) && IsSecret(name) ? $"{name}=***"
        : argument);

    private bool IsSecret(string argument) => IsFlag(argument) && _flags.GetValueOrDefault(argument.TrimStart('-')) is { IsSecret: true };

    private static bool IsFlag(string argument) => argument.Length > 1 && argument[0] == '-';

    private void ReadFlag(string argument, IReadOnlyList<string> arguments, ref int next, ParsedArguments parsed)
    {
        var text = argument[(argument.StartsWith("--", StringComparison.Ordinal) ? 2 : 1)..];
        if (text[0] is '-' or '=')
        {
            parsed.Problems.Add(
                $"bad flag syntax: {argument} (write a flag as -name value, --name value or --name=value)");
            var (intended, given) = Split(text.TrimStart('-'));
            SkipInvalidFlag(_flags.GetValueOrDefault(intended), given, arguments, ref next, parsed);
            return;
        }

        var (name, value) = Split(text);
        if (!_flags.TryGetValue(name, out var flag))
        {
            ReadUnknown(name, value, arguments, ref next, parsed);
            return;
        }

        if (value is null && flag.IsBoolean)
        {
            value = "true";
        }
        else if (value is null && next < arguments.Count)
        {
            value = arguments[next++];
        }

        if (value is null)
        {
            parsed.Problems.Add($"flag needs an argument: -{name} (write -{name} value or -{name}=value)");
            parsed.InvalidFlags.Add(flag);
        }
        else if (flag.Validate(value) is { } problem)
        {
            parsed.Problems.Add(flag.IsBoolean
                ? $"invalid boolean value \"{StrayText.Sanitize(value)}\" for -{name}: {problem}"
                : $"invalid value \"{StrayText.Sanitize(value)}\" for flag -{name}: {problem}");
            parsed.InvalidFlags.Add(flag);
        }
        else
        {
            parsed.Values[flag] = flag.Accumulates && parsed.Values.TryGetValue(flag, out var earlier) ? $"{earlier},{value}" : value;
        }
    }

    private static (string Name, string? Value) Split(string text)
    {
        var equals = text.IndexOf('=', StringComparison.Ordinal);
        return equals < 0 ? (text, null) : (text[..equals], text[(equals + 1)..]);
    }

    private void ReadUnknown(
        string name, string? value, IReadOnlyList<string> arguments, ref int next, ParsedArguments parsed)
    {
        if (name is "h" or "help")
        {
            parsed.HelpRequested = parsed.Problems.Count == 0;
            return;
        }

        var listed = _flags.Values.Where(flag => flag.Help.Length > 0).Select(flag => flag.Name);
        var nearest = NearestName.Find(name, listed);
        parsed.Problems.Add($"flag provided but not defined: -{name} (" +
            (nearest is null ? "" : $"did you mean -{nearest}? ") + "see netcd --help)");
        SkipInvalidFlag(nearest is null ? null : _flags[nearest], value, arguments, ref next, parsed);
    }

    /// <summary>Skips an invalid flag, so that it causes no follow-up error.</summary>
    /// <param name="intended">The flag that the user probably meant, which must not be reported as missing.</param>
    /// <param name="value">The value after "=", or null.</param>
    /// <param name="arguments">The whole command line.</param>
    /// <param name="next">The index of the argument after the flag.</param>
    /// <param name="parsed">The result to update.</param>
    private static void SkipInvalidFlag(
        Flag? intended, string? value, IReadOnlyList<string> arguments, ref int next, ParsedArguments parsed)
    {
        if (intended is not null)
        {
            parsed.InvalidFlags.Add(intended);
        }

        if (value is null && next < arguments.Count && !IsFlag(arguments[next]))
        {
            next++; // Probably its value. As a positional argument it would hide the errors after it.
        }
    }
}
