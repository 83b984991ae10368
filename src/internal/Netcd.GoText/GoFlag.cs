namespace Netcd.GoText;

/// <summary>An argument that starts with a dash, and what Go's flag package says about it.</summary>
public sealed class GoFlag
{
    public const string UndefinedPrefix = "flag provided but not defined: -";

    public GoFlag(string argument)
    {
        var text = argument.TrimStart('-');
        var parts = text.Split('=', count: 2);
        (Name, Value) = (parts[0], parts is [_, var value] ? value : null);
        SyntaxError = argument.Length - text.Length > 2 || Name.Length == 0 ? $"bad flag syntax: {argument}" : null;
    }

    /// <summary>The name without any dashes before it.</summary>
    public string Name { get; }

    /// <summary>The text after "="; null if there is no "=".</summary>
    public string? Value { get; }

    /// <summary>Null unless the argument has too many dashes or no name.</summary>
    public string? SyntaxError { get; }

    public string UndefinedError => UndefinedPrefix + Name;

    public string MissingValueError => $"flag needs an argument: -{Name}";

    public string InvalidValueError(string quotedValue, bool isBoolean, string problem) => isBoolean
        ? $"invalid boolean value {quotedValue} for -{Name}: {problem}"
        : $"invalid value {quotedValue} for flag -{Name}: {problem}";
}
