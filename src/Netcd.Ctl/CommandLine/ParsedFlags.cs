using System.Globalization;
using System.Text;
using Netcd.Ctl.Output;
using Netcd.GoText;

namespace Netcd.Ctl.CommandLine;

/// <summary>The parsed flag values of one command, and its positional arguments.</summary>
internal sealed class ParsedFlags(IReadOnlyList<CommandFlag> flags)
{
    private readonly Dictionary<CommandFlag, List<string>> _given = [];
    private readonly HashSet<string> _names = [];

    public static IReadOnlyDictionary<string, string> NoAliases { get; } = new Dictionary<string, string>();

    public IReadOnlyList<CommandFlag> Definitions => flags;

    /// <summary>Further names that are accepted for flags, but not listed in the help.</summary>
    public IReadOnlyDictionary<string, string> Aliases { get; init; } = NoAliases;

    public IReadOnlyList<string> Arguments { get; set; } = [];

    /// <summary>The number of arguments before <c>--</c> in a v3 command; null if there is no <c>--</c>.</summary>
    public int? ArgumentsBeforeDashes { get; set; }

    /// <summary>The global flags, if they may be mixed with these; otherwise null.</summary>
    public ParsedFlags? Global { get; init; }

    /// <summary>Whether each flag takes the names and durations that others have for the same idea, which etcdctl refuses.</summary>
    public bool IsOwnGrammar { get; init; }

    /// <summary>All names that <see cref="Find"/> knows.</summary>
    public IEnumerable<string> Names =>
        flags.SelectMany(static flag => flag.AllNames.Append(flag.AlsoCalled)).OfType<string>()
            .Concat(Aliases.Keys).Concat(Global?.Names ?? []).Where(name => Find(name) is not null);

    public CommandFlag? Find(string name) =>
        FindOwn(name) ?? flags.FirstOrDefault(flag => IsOwnGrammar && flag.AlsoCalled == name) ?? Global?.Find(name);

    public bool IsGiven(string name) => _given.ContainsKey(GetFlag(name));

    /// <summary>Whether a flag is given that the command need not have.</summary>
    public bool Has(string name) => FindOwn(name) is { } flag && _given.ContainsKey(flag);

    /// <summary>Sets a flag that was given by one of its names. Returns the error in Go's words, or null.</summary>
    public string? Set(CommandFlag flag, string name, string value)
    {
        if (Global is not null && !flags.Contains(flag))
        {
            return Global.Set(flag, name, value);
        }

        value = IsOwnGrammar ? InOwnSpelling(flag, value) : value;
        var problem = flag.Kind switch
        {
            FlagKind.Switch when !GoParsing.TryParseBool(Encoding.UTF8.GetBytes(value), out _) => "parse error",
            FlagKind.Number => GoSigned.Validate(value),
            FlagKind.Unsigned => GoUnsigned.Parse(value, out _) switch
            {
                GoUnsigned.ParseStatus.Ok => null,
                GoUnsigned.ParseStatus.Malformed => "parse error",
                _ => "value out of range",
            },
            FlagKind.Duration when !GoDuration.TryParse(value, out _) => "parse error",
            _ => null,
        };
        if (problem is null)
        {
            _names.Add(name);
            (_given.TryGetValue(flag, out var values) ? values : _given[flag] = []).Add(value);
        }

        return problem;
    }

    public void Unset(string name) => _given.Remove(GetFlag(name));

    /// <summary>Returns the error for a flag that was given by both its long and its short name, or null.</summary>
    public string? DuplicateFormError() =>
        flags.Select(flag => flag.AllNames.Where(_names.Contains).ToArray()).FirstOrDefault(names => names.Length > 1) is { } two
            ? $"Cannot use two forms of the same flag: {two[1]} {two[0]}"
            : null;

    public bool Switch(string name) => GoParsing.TryParseBool(Encoding.UTF8.GetBytes(Text(name)), out var value) && value;

    /// <summary>Returns the last value given, or the default.</summary>
    public string Text(string name) => _given.TryGetValue(GetFlag(name), out var values) ? values[^1] : GetFlag(name).Default;

    public long Number(string name) => GoSigned.ParseValidated(Text(name));

    public ulong Unsigned(string name) => GoUnsigned.Parse(Text(name), out var value) == GoUnsigned.ParseStatus.Ok ? value : 0;

    public TimeSpan Duration(string name) =>
        GoDuration.TryParse(Text(name), out var value)
            ? value
            : throw new FormatException($"--{name} has no default that is a duration.");

    public IReadOnlyList<string> List(string name) => _given.GetValueOrDefault(GetFlag(name), []);

    /// <summary>Converts a duration to the number that a flag counts, and bare seconds or days to a duration of Go.</summary>
    private static string InOwnSpelling(CommandFlag flag, string value) =>
        flag.Unit is { } unit ? Durations.InUnits(value, unit)
        : flag.Kind != FlagKind.Duration || value == "" || GoDuration.TryParse(value, out _) ? value
        : value.All(char.IsAsciiDigit) ? $"{value}s"
        : Durations.Parse(value) is { } time ? $"{(long)time.TotalSeconds}s"
        : value;

    private CommandFlag? FindOwn(string name) =>
        flags.FirstOrDefault(flag => flag.AllNames.Contains(name)) ?? (Aliases.TryGetValue(name, out var other) ? FindOwn(other) : null);

    private CommandFlag GetFlag(string name) =>
        FindOwn(name) ?? throw new ArgumentException(string.Create(CultureInfo.InvariantCulture, $"No flag --{name}."), nameof(name));
}
