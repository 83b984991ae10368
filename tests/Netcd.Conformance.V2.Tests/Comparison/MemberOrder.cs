using System.Text.RegularExpressions;

namespace Netcd.Conformance.V2.Tests.Comparison;

/// <summary>Sorts a JSON list of members by text, for when ID order differs between the two servers.</summary>
internal static partial class MemberOrder
{
    public static string Sort(string json)
    {
        var members = Member().Matches(json).Select(match => match.Value).Order(StringComparer.Ordinal).ToList();
        var next = 0;
        return Member().Replace(json, _ => members[next++]);
    }

    // A member contains string arrays but no nested objects.
    [GeneratedRegex("""\{"id":[^{}]*\}|\{"id":"\{added\}"[^{}]*\}""")]
    private static partial Regex Member();
}
