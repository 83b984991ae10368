using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>A label selector as kubectl takes it: requirements that are separated by commas, and must all hold.</summary>
internal sealed partial class LabelSelector
{
    private readonly List<(string Label, Func<string?, bool> Holds)> _requirements = [];

    /// <exception cref="CommandException">It is invalid. So is an empty one, as from an unset variable, which would select all.</exception>
    public LabelSelector(string text)
    {
        foreach (var part in Separator().Split(text))
        {
            var groups = Requirement().Match(part.Trim()).Groups;
            var values = groups["values"].Value.Split(',', StringSplitOptions.TrimEntries);
            _requirements.Add((groups["label"].Value, groups["operator"].Value switch
            {
                _ when !groups[0].Success => throw CommandException.Usage(
                    $"--selector takes labels such as app=web,tier!=db or \"app in (web,db)\", and not \"{SingleLine.Escape(text)}\""),
                "" => static value => value is not null,
                "!" => static value => value is null,
                "=" or "==" or "in" => value => values.Contains(value),
                "!=" or "notin" => value => !values.Contains(value),
                ">" => value => NumberOf(value) > NumberOf(values[0]),
                _ => value => NumberOf(value) < NumberOf(values[0]),
            }));
        }
    }

    public bool Matches(IReadOnlyDictionary<string, string> labels) =>
        _requirements.TrueForAll(requirement => requirement.Holds(labels.GetValueOrDefault(requirement.Label)));

    private static long? NumberOf(string? text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>A comma outside parentheses.</summary>
    [GeneratedRegex(@",(?![^(]*\))")]
    private static partial Regex Separator();

    [GeneratedRegex(
        @"^((?<operator>!) *(?<label>[-A-Za-z0-9_./]+)|(?<label>[-A-Za-z0-9_./]+)( *(?<operator>==?|!=) *(?<values>[-A-Za-z0-9_.]*)"
            + @"| *(?<operator>[<>]) *(?<values>[0-9]{1,18})| +(?<operator>in|notin) *\((?<values>[-A-Za-z0-9_., ]*)\))?)\z",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Requirement();
}
