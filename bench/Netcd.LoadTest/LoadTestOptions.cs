using System.Globalization;
using System.IO.Enumeration;
using Netcd.LoadTest.Workloads.Crowd;
using Netcd.LoadTest.Workloads.V3.Scale;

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
          --alone            measure only netcd
          --heap N           heap limit of netcd in MiB (default: none)
          --mb N             MB of values in "v3scale" (default 2000)
          --value N          bytes of each value in "v3scale" and "v3trickle" (default 4000)
          --steps NAMES      steps of "v3scale", separated by commas (default restart,serve,join,shrink,restore; also scrub)
          --ctl COMMAND      restores the snapshots of "v3scale" (default: etcdutl of Debian's 3.5)
          --clients N        clients of "crowd" (default 5000)
          --events NAMES     events of "crowd", separated by commas (default hiccup,pause,kill,restart,reconnect,dns,delete)
          --largest          search for the largest "crowd" that passes, beginning with --clients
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

    /// <summary>Whether etcd is left out.</summary>
    public bool IsAlone { get; init; }

    /// <summary>The heap limit of netcd, or null for none.</summary>
    public int? HeapMiB { get; init; }

    public int Megabytes { get; init; } = 2000;

    public int ValueBytes { get; init; } = 4000;

    public string[] Steps { get; init; } = ScaleWorkload.DefaultSteps;

    /// <summary>The command that has <c>snapshot restore</c>, or null for etcdutl.</summary>
    public string? Ctl { get; init; }

    public int Clients { get; init; } = 5000;

    public string[] Events { get; init; } = CrowdMetrics.Events;

    public bool FindsLargestCrowd { get; init; }

    /// <summary>The number of keys of <c>v3scale</c>.</summary>
    public long ScaleKeyCount => Megabytes * 1_000_000L / ValueBytes;

    /// <exception cref="ArgumentException">The arguments are invalid.</exception>
    public static LoadTestOptions Parse(string[] arguments)
    {
        const string List = "--list", Tls = "--tls", Alone = "--alone", Largest = "--largest";
        var options = new LoadTestOptions
        {
            ListOnly = arguments.Contains(List),
            UsesTls = arguments.Contains(Tls),
            IsAlone = arguments.Contains(Alone),
            FindsLargestCrowd = arguments.Contains(Largest),
        };
        foreach (var pair in arguments.Where(argument => argument is not (List or Tls or Alone or Largest)).Chunk(2))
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
                "--heap" => options with { HeapMiB = ParsePositiveInt(pair) },
                "--mb" => options with { Megabytes = ParsePositiveInt(pair) },
                "--value" => options with { ValueBytes = ParsePositiveInt(pair) },
                "--steps" => options with { Steps = pair[1].Split(',') },
                "--ctl" => options with { Ctl = pair[1] },
                "--clients" => options with { Clients = ParsePositiveInt(pair) },
                "--events" => options with { Events = [.. pair[1].Split(',').Distinct()] },
                _ => throw new ArgumentException($"{pair[0]} is unknown."),
            };
        }

        if (options.Steps.Except(ScaleWorkload.Steps).FirstOrDefault() is { } step)
        {
            throw new ArgumentException($"--steps: no step is called {step}.");
        }

        if (options.Events.Except(CrowdMetrics.Events).FirstOrDefault() is { } unknown)
        {
            throw new ArgumentException($"--events: no event is called {unknown}.");
        }

        return options.ScaleKeyCount is >= 100 and <= 10_000_000 // A key has seven digits.
            ? options
            : throw new ArgumentException($"--mb and --value must give 100 to 10,000,000 keys, not {options.ScaleKeyCount}.");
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
