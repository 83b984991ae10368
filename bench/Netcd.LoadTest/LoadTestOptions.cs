using System.Globalization;
using System.IO.Enumeration;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Volumes;
using Netcd.LoadTest.Workloads;
using Netcd.LoadTest.Workloads.Crowd;
using Netcd.LoadTest.Workloads.V3.Day;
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
          --keys N           keys of "ttl", "load" and "v3trial" (default 100000)
          --netcd COMMAND    netcd to measure, or @COMMIT of a release (default: published from this repository)
          --etcd COMMAND     what to compare with, likewise (default: Debian's 3.4 for v2 and 3.5 for v3, installed if need be)
          --netcdctl PATH    makes certificates and restores backups (default: published from this repository)
          --alone            measure only netcd
          --members 3        run the workloads of one member at the leader of three
          --tls              clients use TLS
          --mtls             clients and peers use mutual TLS, as "netcdctl cert init" sets it up
          --users            --mtls, and v3 authentication by those certificates
          --sync-delay MS    each sync begins so much later
          --round-trip MS    between members
          --volume M,O,U     each member has a volume of M MB/s and O operations/s, each of U microseconds
          --fs NAME          its file system: ext4 (default) or xfs
          --heap N           the side of --netcd has a heap limit, in MiB
          --backup           that side keeps an encrypted backup
          --followers COMMAND  runs the two followers of that side
          --same-address     the quiet client of "flood*" has the address of the flood
          --pairs N          "repair" only alternates a join and a lost db, so many times
          --segments N       of the backup of "restoreday" (default 43200)
          --points N         in time that "restoreday" restores (default 13)
          --bucket-delay MS  of each request in "restore*" (default 30)
          --mb N             MB of values in "v3scale", "repair" and "restorelarge" (default 2000)
          --value N          bytes of each value in "v3scale" and "v3trickle" (default 4000)
          --steps NAMES      steps of "v3scale", separated by commas (default restart,serve,join,shrink,restore; also scrub)
          --ctl COMMAND      restores the snapshots of "v3scale" (default: etcdutl of Debian's 3.5)
          --pods N           of "kubeday" (default 150000)
          --pod-bytes N      of each (default 6000)
          --reports N        further keys of 100 bytes, which its phases purge and undo delete
          --rate N           its writes a second (default 1000)
          --phases NAMES     its phases (default steady,compact,snapshot,list,reboot,leader,replace,coldlist;
                             also swap, restart, undo, restore, purge and rollback)
          --clients N        clients of "crowd" (default 5000)
          --events NAMES     events of "crowd", separated by commas (default hiccup,pause,kill,restart,reconnect,dns,delete)
          --largest          search for the largest "crowd" that passes, beginning with --clients
        """;

    private static readonly string[] Switches =
        ["--list", "--tls", "--mtls", "--users", "--backup", "--alone", "--largest", "--same-address"];

    /// <summary>The arguments as they were given.</summary>
    public string[] Given { get; init; } = [];

    public string[] Only { get; init; } = ["*"];

    /// <summary>Whether to list the workloads instead of running them.</summary>
    public bool ListOnly => Given.Contains("--list");

    public int Rounds { get; init; } = 3;

    public TimeSpan Duration { get; init; } = TimeSpan.FromSeconds(5);

    public int KeyCount { get; init; } = 100_000;

    /// <summary>The netcd command, or null to publish netcd from this repository.</summary>
    public string? Netcd { get; init; }

    /// <summary>The etcd command, or null for Debian's etcd: 3.4 for v2, 3.5 for v3.</summary>
    public string? Etcd { get; init; }

    public string? Netcdctl { get; init; }

    /// <summary>The command of all members but the first, or null for the same.</summary>
    public string? Followers { get; init; }

    /// <summary>The commands of all servers that run, with stand-ins for the defaults.</summary>
    public string[] Commands => [Netcd ?? "netcd", Followers ?? "netcd", .. IsAlone ? [] : (string[])[Etcd ?? "etcd"]];

    public int MemberCount { get; init; } = 1;

    public bool UsesTls => Given.Contains("--tls");

    public bool UsesMutualTls => Given.Contains("--mtls") || HasUsers;

    public bool HasUsers => Given.Contains("--users");

    public bool HasBackup { get; init; }

    public TimeSpan SyncDelay { get; init; }

    public TimeSpan RoundTrip { get; init; }

    /// <summary>Whether etcd is left out.</summary>
    public bool IsAlone => Given.Contains("--alone");

    public bool SharesAddress => Given.Contains("--same-address");

    public int Pairs { get; init; }

    public int Segments { get; init; } = 43_200;

    public int Points { get; init; } = 13;

    public TimeSpan BucketDelay { get; init; } = TimeSpan.FromMilliseconds(30);

    /// <summary>The heap limit of netcd, or null for none.</summary>
    public int? HeapMiB { get; init; }

    public int Megabytes { get; init; } = 2000;

    public int ValueBytes { get; init; } = 4000;

    public string[] Steps { get; init; } = ScaleWorkload.DefaultSteps;

    /// <summary>The command that has <c>snapshot restore</c>, or null for etcdutl.</summary>
    public string? Ctl { get; init; }

    public VolumeLimits? Volume { get; init; }

    public string FileSystem { get; init; } = "ext4";

    public int Pods { get; init; } = 150_000;

    public int PodBytes { get; init; } = 6000;

    public int Reports { get; init; }

    public int Rate { get; init; } = 1000;

    public string[] Phases { get; init; } = KubeDayWorkload.DefaultPhases;

    public int Clients { get; init; } = 5000;

    public string[] Events { get; init; } = CrowdMetrics.Events;

    public bool FindsLargestCrowd => Given.Contains("--largest");

    /// <summary>The number of keys of <c>v3scale</c>.</summary>
    public long ScaleKeyCount => Megabytes * 1_000_000L / ValueBytes;

    /// <exception cref="ArgumentException">The arguments are invalid.</exception>
    public static LoadTestOptions Parse(string[] arguments)
    {
        var options = new LoadTestOptions { Given = arguments, HasBackup = arguments.Contains("--backup") };
        foreach (var pair in arguments.Where(argument => !Switches.Contains(argument)).Chunk(2))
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
                "--netcdctl" => options with { Netcdctl = pair[1] },
                "--followers" => options with { Followers = pair[1] },
                "--members" when pair[1] is "1" or "3" => options with { MemberCount = ParsePositiveInt(pair) },
                "--members" => throw new ArgumentException($"--members must be 1 or 3, not {pair[1]}."),
                "--sync-delay" => options with { SyncDelay = ParseMilliseconds(pair) },
                "--round-trip" => options with { RoundTrip = ParseMilliseconds(pair) },
                "--bucket-delay" => options with { BucketDelay = ParseMilliseconds(pair) },
                "--pairs" => options with { Pairs = ParsePositiveInt(pair) },
                "--segments" => options with { Segments = ParsePositiveInt(pair) },
                "--points" => options with { Points = ParsePositiveInt(pair) },
                "--heap" => options with { HeapMiB = ParsePositiveInt(pair) },
                "--mb" => options with { Megabytes = ParsePositiveInt(pair) },
                "--value" => options with { ValueBytes = ParsePositiveInt(pair) },
                "--steps" => options with { Steps = pair[1].Split(',') },
                "--ctl" => options with { Ctl = pair[1] },
                "--volume" => options with { Volume = VolumeLimits.Parse(pair[1]) },
                "--fs" when pair[1] is "ext4" or "xfs" => options with { FileSystem = pair[1] },
                "--fs" => throw new ArgumentException($"--fs must be ext4 or xfs, not {pair[1]}."),
                "--pods" => options with { Pods = ParsePositiveInt(pair) },
                "--pod-bytes" when ParsePositiveInt(pair) is >= 8 and <= 1_000_000 => options with { PodBytes = ParsePositiveInt(pair) },
                "--pod-bytes" => throw new ArgumentException($"--pod-bytes must be 8 to 1000000, not {pair[1]}."),
                "--reports" => options with { Reports = ParsePositiveInt(pair) },
                "--rate" => options with { Rate = ParsePositiveInt(pair) },
                "--phases" => options with { Phases = pair[1].Split(',') },
                "--clients" => options with { Clients = ParsePositiveInt(pair) },
                "--events" => options with { Events = [.. pair[1].Split(',').Distinct()] },
                _ => throw new ArgumentException($"{pair[0]} is unknown."),
            };
        }

        if (options.HasBackup && options.Commands[..2].Any(BenchBinaries.IsEtcd))
        {
            throw new ArgumentException("--backup: an etcd keeps none. Name a netcd as --netcd and --followers.");
        }

        if (options.Steps.Except(ScaleWorkload.Steps).FirstOrDefault() is { } step)
        {
            throw new ArgumentException($"--steps: no step is called {step}.");
        }

        if (options.Phases.Except(KubeDayWorkload.Phases).FirstOrDefault() is { } phase)
        {
            throw new ArgumentException($"--phases: no phase is called {phase}.");
        }

        if (options.Events.Except(CrowdMetrics.Events).FirstOrDefault() is { } unknown)
        {
            throw new ArgumentException($"--events: no event is called {unknown}.");
        }

        return options.ScaleKeyCount is >= 100 and <= 10_000_000 // A key has seven digits.
            ? options
            : throw new ArgumentException($"--mb and --value must give 100 to 10,000,000 keys, not {options.ScaleKeyCount}.");
    }

    /// <summary>Returns the names that match <c>--only</c>. It reports and leaves out those that refuse an option.</summary>
    /// <exception cref="ArgumentException">A pattern matches no workload that can run.</exception>
    public IReadOnlyList<string> Choose(IReadOnlyList<string> workloads)
    {
        var chosen = workloads.Where(workload => Only.Any(pattern => Matches(pattern, workload))).ToList();
        foreach (var group in chosen.ToLookup(workload => Refusals.Find(workload, this)).Where(static group => group.Key is not null))
        {
            Console.Error.WriteLine($"Refused, because {group.Key}. Workloads: {string.Join(", ", group)}");
            chosen.RemoveAll(group.Contains);
        }

        return Only.FirstOrDefault(pattern => !chosen.Exists(workload => Matches(pattern, workload))) is { } unknown
            ? throw new ArgumentException($"--only: no workload that can run is called {unknown}; --list shows all.")
            : chosen;
    }

    private static TimeSpan ParseMilliseconds(string[] pair) =>
        decimal.TryParse(pair[1], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) && number <= 60_000
            ? TimeSpan.FromMilliseconds((double)number)
            : throw new ArgumentException($"{pair[0]} must be 0 to 60000 milliseconds, not {pair[1]}.");

    private static bool Matches(string pattern, string workload) => FileSystemName.MatchesSimpleExpression(pattern, workload);

    private static int ParsePositiveInt(string[] pair) =>
        int.TryParse(pair[1], NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
            ? number
            : throw new ArgumentException($"{pair[0]} must be a positive number, not {pair[1]}.");
}
