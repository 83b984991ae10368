using System.Globalization;
using System.IO.Enumeration;

namespace Netcd.LoadTest;

/// <summary>The command-line options.</summary>
internal sealed record LoadTestOptions
{
    public const string Usage = """
        Compares netcd with etcd on this machine, in alternating rounds. Options:
          --only NAMES       workloads to run, separated by commas; * stands for anything (default *)
          --list             show their names, and measure nothing
          --rounds N         rounds of each workload (default 3)
          --seconds N        length of one measurement (default 5)
          --keys N           keys of "ttl" and "load" (default 100000)
          --netcd COMMAND    netcd to measure (default: published from this repository)
          --etcd COMMAND     etcd to compare with (default: Debian's 3.4 for v2 and 3.5 for v3, installed if need be)
          --tls              make the gRPC calls of the v3 workloads over TLS
        """;

    public string[] Only { get; init; } = ["*"];

    /// <summary>Whether to list the workloads instead of running them.</summary>
    public bool ListOnly { get; init; }

    public int Rounds { get; init; } = 3;

    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(5);

    public int KeyCount { get; init; } = 100_000;

    /// <summary>The netcd command, or null to publish netcd from this repository.</summary>
    public string? Netcd { get; init; }

    /// <summary>The etcd command, or null for Debian's etcd: 3.4 for v2, 3.5 for v3.</summary>
    public string? Etcd { get; init; }

    /// <summary>Whether gRPC clients connect over TLS.</summary>
    public bool UsesTls { get; init; }

    /// <exception cref="ArgumentException">The arguments are invalid.</exception>
    public static LoadTestOptions Parse(string[] arguments)
    {
        const string List = "--list", Tls = "--tls";
        var options = new LoadTestOptions { ListOnly = arguments.Contains(List), UsesTls = arguments.Contains(Tls) };
        foreach (var pair in arguments.Where(argument => argument is not (List or Tls)).Chunk(2))
        {
            if (pair.Length != 2)
            {
                throw new ArgumentException($"{pair[0]} is unknown or lacks its value.");
            }

            options = pair[0] switch
            {
                "--only" => options with { Only = pair[1].Split(',') },
                "--rounds" => options with { Rounds = ParsePositiveInt(pair) },
                "--seconds" => options with { Duration = TimeSpan.FromSeconds(ParsePositiveInt(pair)) },
                "--keys" => options with { KeyCount = ParsePositiveInt(pair) },
                "--netcd" => options with { Netcd = pair[1] },
                "--etcd" => options with { Etcd = pair[1] },
                _ => throw new ArgumentException($"{pair[0]} is unknown."),
            };
        }

        return options;
    }

    /// <summary>Returns the names in <paramref name="workloads"/> that match <c>--only</c>.</summary>
    /// <exception cref="ArgumentException">A pattern matches no workload.</exception>
    public IReadOnlyList<string> Choose(IReadOnlyList<string> workloads)
    {
        var unknown = Only.FirstOrDefault(pattern => !workloads.Any(workload => Matches(pattern, workload)));
        return unknown is null
            ? [.. workloads.Where(workload => Only.Any(pattern => Matches(pattern, workload)))]
            : throw new ArgumentException($"--only: no workload is called {unknown}; --list shows all.");
    }

    private static bool Matches(string pattern, string workload) => FileSystemName.MatchesSimpleExpression(pattern, workload);

    private static int ParsePositiveInt(string[] pair) =>
        int.TryParse(pair[1], NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
            ? number
            : throw new ArgumentException($"{pair[0]} must be a positive number, not {pair[1]}.");
}
