using System.Globalization;
using System.Text.Json;

namespace Netcd.FaultTest;

/// <summary>Prints results as Markdown. An entry has the worst of the kinds of work.</summary>
internal static class ResultTable
{
    private static readonly TimeSpan Goal = TimeSpan.FromSeconds(3);

    public static void Print(IReadOnlyList<Result> results, TextWriter output)
    {
        var columns = results.Select(ColumnOf).Distinct().ToList();
        output.WriteLine($"| Member | Addresses | {string.Join(" | ", columns)} |");
        output.WriteLine($"| --- | --- |{string.Concat(columns.Select(static _ => " --- |"))}");
        foreach (var row in results.GroupBy(static result => $"{result.Role} {NameOf(result.Fault)} | {NameOf(result.Cell.Addresses)}"))
        {
            var entries = columns.Select(column => Describe([.. row.Where(result => ColumnOf(result) == column)]));
            output.WriteLine($"| {row.Key} | {string.Join(" | ", entries)} |");
        }
    }

    /// <summary>Returns the longest outage, with the kinds of work that miss the goal, and what was lost.</summary>
    public static string Describe(IReadOnlyList<Result> results)
    {
        var stuck = results.Where(static result => result.Outage is null).ToList();
        var late = results.Where(static result => result.Outage > Goal).ToList();
        var seconds = string.Create(CultureInfo.InvariantCulture, $"{results.Max(static result => result.Outage)?.TotalSeconds:0.0}");
        var lostEvents = results.Sum(static result => result.LostEvents);
        string?[] parts =
        [
            stuck.Count > 0 ? $"never ({WorkOf(stuck)})" : null,
            late.Count > 0 ? $"{seconds} ({WorkOf(late)})" : stuck.Count == 0 ? seconds : null,
            lostEvents > 0 ? $"{lostEvents} events lost" : null,
            results.Any(static result => result.HasLostLock) ? "lock lost" : null,
        ];
        return string.Join(", ", parts.OfType<string>());
    }

    private static string WorkOf(List<Result> results) => string.Join(", ", results.Select(static result => NameOf(result.Cell.Work)));

    private static string ColumnOf(Result result) => result.Cell.Library switch
    {
        Library.DotnetEtcd => $"dotnet-etcd, {NameOf(result.Cell.Start)}",
        var library => $"{library}, {NameOf(result.Cell.Start)}",
    };

    private static string NameOf(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{value}");
}
