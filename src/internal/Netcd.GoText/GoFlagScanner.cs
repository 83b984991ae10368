namespace Netcd.GoText;

/// <summary>
/// Splits a command line by the grammar of Go's flag package: "-name x", "--name x" or "--name=x". A boolean never consumes the next
/// argument. "--" or the first positional argument ends the flags.
/// </summary>
public sealed class GoFlagScanner(IReadOnlyList<string> arguments)
{
    private int _next;

    /// <summary>The arguments that were not read. Once <see cref="Next"/> has returned null, the positional ones.</summary>
    public IEnumerable<string> Rest => arguments.Skip(_next);

    public static bool IsFlag(string argument) => argument.Length > 1 && argument[0] == '-';

    /// <summary>Reads the next flag, without a value that is a separate argument. Returns null at the end of the flags.</summary>
    public GoFlag? Next() =>
        _next < arguments.Count && IsFlag(arguments[_next]) && arguments[_next++] is not "--" and var argument ? new(argument) : null;

    /// <summary>Reads the value of the flag that was just read. Returns null if it has none.</summary>
    public string? ReadValue(GoFlag flag, bool isBoolean) =>
        flag.Value ?? (isBoolean ? "true" : _next < arguments.Count ? arguments[_next++] : null);

    /// <summary>Skips what is probably the value of an unknown flag.</summary>
    public void SkipValue(GoFlag flag)
    {
        if (flag.Value is null && _next < arguments.Count && !IsFlag(arguments[_next]))
        {
            _next++;
        }
    }
}
