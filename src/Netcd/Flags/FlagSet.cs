using Netcd.GoText;

namespace Netcd.Flags;

/// <summary>Parses a command line with the grammar of Go's flag package, as etcd does.</summary>
/// <remarks>Go stops at the first error. This parser continues, so that the user sees all errors at once.</remarks>
internal sealed class FlagSet(IEnumerable<Flag> flags)
{
    private readonly Dictionary<string, Flag> _flags = flags.ToDictionary(flag => flag.Name, StringComparer.Ordinal);

    public ParsedArguments Parse(IReadOnlyList<string> arguments)
    {
        var parsed = new ParsedArguments();
        var scanner = new GoFlagScanner(arguments);
        while (scanner.Next() is { } given)
        {
            ReadFlag(given, scanner, parsed);
            if (parsed.HelpRequested)
            {
                return parsed;
            }
        }

        parsed.Positional.AddRange(scanner.Rest);
        return parsed;
    }

    /// <summary>Returns the arguments with "***" for the values of secret flags.</summary>
    public IEnumerable<string> MaskSecrets(IReadOnlyList<string> arguments) => arguments.Select((argument, position) =>
        position > 0 && AsSecretFlag(arguments[position - 1]) is { Value: null } ? "***"
        : AsSecretFlag(argument) is { Value: { } secret } ? $"{argument[..^secret.Length]}***"
        : argument);

    private GoFlag? AsSecretFlag(string argument) =>
        GoFlagScanner.IsFlag(argument) && new GoFlag(argument) is var given && _flags.GetValueOrDefault(given.Name) is { IsSecret: true }
            ? given
            : null;

    private void ReadFlag(GoFlag given, GoFlagScanner scanner, ParsedArguments parsed)
    {
        var flag = _flags.GetValueOrDefault(given.Name);
        if (given.SyntaxError is { } error)
        {
            parsed.Problems.Add($"{error} (write a flag as -name value, --name value or --name=value)");
            SkipInvalidFlag(flag, given, scanner, parsed);
        }
        else if (flag is null)
        {
            ReadUnknown(given, scanner, parsed);
        }
        else if (scanner.ReadValue(given, flag.IsBoolean) is not { } value)
        {
            parsed.Problems.Add($"{given.MissingValueError} (write -{given.Name} value or -{given.Name}=value)");
            parsed.InvalidFlags.Add(flag);
        }
        else if (flag.Validate(value) is { } problem)
        {
            parsed.Problems.Add(given.InvalidValueError($"\"{StrayText.Sanitize(value)}\"", flag.IsBoolean, problem));
            parsed.InvalidFlags.Add(flag);
        }
        else
        {
            parsed.Values[flag] = flag.Accumulates && parsed.Values.TryGetValue(flag, out var earlier) ? $"{earlier},{value}" : value;
        }
    }

    private void ReadUnknown(GoFlag given, GoFlagScanner scanner, ParsedArguments parsed)
    {
        if (given.Name is "h" or "help")
        {
            parsed.HelpRequested = parsed.Problems.Count == 0;
            return;
        }

        var listed = _flags.Values.Where(flag => flag.Help.Length > 0).Select(flag => flag.Name);
        var nearest = NearestName.Find(given.Name, listed);
        parsed.Problems.Add($"{given.UndefinedError} ({(nearest is null ? "" : $"did you mean -{nearest}? ")}see netcd --help)");
        SkipInvalidFlag(nearest is null ? null : _flags[nearest], given, scanner, parsed);
    }

    /// <summary>Skips an invalid flag, so that it causes no follow-up error. The intended flag is then not reported as missing.</summary>
    private static void SkipInvalidFlag(Flag? intended, GoFlag given, GoFlagScanner scanner, ParsedArguments parsed)
    {
        if (intended is not null)
        {
            parsed.InvalidFlags.Add(intended);
        }

        scanner.SkipValue(given); // As a positional argument it would hide the errors after it.
    }
}
