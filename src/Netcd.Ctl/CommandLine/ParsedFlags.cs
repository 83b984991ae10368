using System.Globalization;
using System.Text;
using Netcd.GoText;

namespace Netcd.Ctl.CommandLine;

/// <summary>What the flags of one command were given, and the arguments behind them.</summary>
internal sealed class ParsedFlags(IReadOnlyList<CommandFlag> flags)
{
    private readonly Dictionary<CommandFlag, List<string>> _given = [];
    private readonly HashSet<string> _names = [];

    public IReadOnlyList<string> Arguments { get; set; } = [];

    /// <summary>Flags that may stand among these and belong to the program; null for none.</summary>
    public ParsedFlags? Global { get; init; }

    public CommandFlag? Find(string name) => FindOwn(name) ?? Global?.Find(name);

    public bool IsGiven(string name) => _given.ContainsKey(Known(name));

    /// <summary>Takes a value that was given by one of the flag's names; what is wrong with it in Go's words, or null.</summary>
    public string? Give(CommandFlag flag, string name, string value)
    {
        if (Global is not null && FindOwn(name) is null)
        {
            return Global.Give(flag, name, value);
        }

        var problem = flag.Kind switch
        {
            FlagKind.Switch when !GoParsing.TryParseBool(Encoding.UTF8.GetBytes(value), out _) => "parse error",
            FlagKind.Number => GoSigned.Problem(value),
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

    /// <summary>The mistake of giving a flag by its long and by its short name; null if nobody made it.</summary>
    public string? TwoFormsOfOneFlag() =>
        flags.Select(flag => flag.AllNames.Where(_names.Contains).ToArray()).FirstOrDefault(names => names.Length > 1) is { } two
            ? $"Cannot use two forms of the same flag: {two[1]} {two[0]}"
            : null;

    public bool Switch(string name) => GoParsing.TryParseBool(Encoding.UTF8.GetBytes(Text(name)), out var value) && value;

    /// <summary>The last value given, else the default.</summary>
    public string Text(string name) => _given.TryGetValue(Known(name), out var values) ? values[^1] : Known(name).Default;

    public long Number(string name) => GoSigned.Read(Text(name));

    public TimeSpan Duration(string name) =>
        GoDuration.TryParse(Text(name), out var value)
            ? value
            : throw new FormatException($"--{name} has no default that is a duration.");

    public IReadOnlyList<string> List(string name) => _given.GetValueOrDefault(Known(name), []);

    private CommandFlag? FindOwn(string name) => flags.FirstOrDefault(flag => flag.AllNames.Contains(name));

    private CommandFlag Known(string name) =>
        FindOwn(name) ?? throw new ArgumentException(string.Create(CultureInfo.InvariantCulture, $"No flag --{name}."), nameof(name));
}
