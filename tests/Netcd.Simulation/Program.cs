using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using Netcd.Simulation;
using Netcd.Simulation.Backup;
using Netcd.Simulation.Runs;
using Xunit.Runner.InProc.SystemConsole;

const string Usage = """
    usage: Netcd.Simulation --seed N [--only 1,2|none] [--clients N] [--until MS] [--minor 6|7] [--bug NAME [--leave-bug-out]] [--shrink]
           Netcd.Simulation --seeds N [--first N] [--parallel N] [--bug NAME]
           Netcd.Simulation --minutes M [--first N] [--parallel N]
           Netcd.Simulation --backup-seed N [--seeds N] [--lose] [--bug NAME]
    All but the last take --damage, which also damages files.
    """;

// The program also runs this project's tests. No option of xunit has two dashes.
if (args is [var option, ..] && !option.StartsWith("--", StringComparison.Ordinal))
{
    return await ConsoleRunner.Run(args);
}

var values = new Dictionary<string, string>(StringComparer.Ordinal);
for (var i = 0; i < args.Length; i++)
{
    values[args[i]] = args[i] is "--shrink" or "--damage" or "--leave-bug-out" ? "yes" : i + 1 < args.Length ? args[++i] : "";
}

if (values.ContainsKey("--backup-seed"))
{
    return RunBackups();
}

if (values.ContainsKey("--seed"))
{
    return RunOne();
}

if (values.ContainsKey("--seeds") || values.ContainsKey("--minutes"))
{
    return RunMany();
}

Console.Error.WriteLine(Usage);
return 2;

int RunOne()
{
    var options = new SimulationOptions
    {
        Seed = Number("--seed", 0),
        Only = !values.TryGetValue("--only", out var only) ? null
            : only == "none" ? [] : [.. only.Split(',').Select(number => int.Parse(number, CultureInfo.InvariantCulture))],
        ClientsMax = (int)Number("--clients", int.MaxValue),
        Until = values.ContainsKey("--until") ? TimeSpan.FromMilliseconds(Number("--until", 0)) : TimeSpan.MaxValue,
        Minor = (int)Number("--minor", 0),
        Bug = values.GetValueOrDefault("--bug"),
        Damages = values.ContainsKey("--damage"),
        LeavesBugOut = values.ContainsKey("--leave-bug-out"),
    };
    if (SeedRun.FindFailure(options) is not { } failure)
    {
        var statistics = SeedRun.Run(options);
        Console.WriteLine($"{statistics}\ntrace {statistics.TraceHash:x16}");
        return 0;
    }

    Console.Error.WriteLine(failure);
    if (values.ContainsKey("--shrink"))
    {
        var shortest = Shrinker.Shrink(options, tried => SeedRun.FindFailure(tried)?.Rule == failure.Rule);
        Console.Error.WriteLine($"\nThe shortest run that fails:\n{SeedRun.FindFailure(shortest)!.Message}");
    }

    return 1;
}

int RunMany()
{
    var first = Number("--first", (ulong)DateTimeOffset.UtcNow.ToUnixTimeSeconds() * 1_000_000);
    var timeMax = values.TryGetValue("--minutes", out var minutes)
        ? TimeSpan.FromMinutes(double.Parse(minutes, CultureInfo.InvariantCulture))
        : TimeSpan.MaxValue;
    var watch = Stopwatch.StartNew();
    Console.WriteLine($"seeds from {first} on");
    try
    {
        var sum = SeedSweep.Run(
            new SimulationOptions { Seed = first, Bug = values.GetValueOrDefault("--bug"), Damages = values.ContainsKey("--damage") },
            (long)Number("--seeds", long.MaxValue), timeMax, (int)Number("--parallel", 1), Print);
        Print(sum);
        return 0;
    }
    catch (SimulationFailedException failure)
    {
        Console.Error.WriteLine(failure);
        return 1;
    }

    void Print(RunStatistics sum) => Console.WriteLine(
        $"{watch.Elapsed:hh\\:mm\\:ss}: {sum}\n"
            + $"{Process.GetCurrentProcess().TotalProcessorTime.TotalMilliseconds / Math.Max(sum.Runs, 1):F0} ms of CPU for a seed");
}

int RunBackups()
{
    var mistake = Enum.Parse<BackupMistake>(values.GetValueOrDefault("--bug", nameof(BackupMistake.None)), ignoreCase: true);
    var (first, count) = (Number("--backup-seed", 0), Number("--seeds", 1));
    var passed = new List<BackupStatistics>();
    for (var seed = first; seed < first + count; seed++)
    {
        using var simulation = new BackupSimulation(seed, mistake) { LosesObjects = values.ContainsKey("--lose") };
        simulation.Log.Output = count == 1 ? Console.Out : null;
        try
        {
            passed.Add(simulation.Run());
        }
        catch (SimulationFailedException failure)
        {
            Console.Error.WriteLine(
                count == 1 ? $"{failure}\n{string.Join('\n', simulation.Bucket.Names)}" : $"{failure.Rule}: {failure.Message}");
        }
    }

    Console.WriteLine(
        $"{passed.Count} of {count} runs passed, with {passed.Sum(static run => run.Faults.Count)} faults; "
            + $"{passed.Sum(static run => run.TimesRestored)} times restored, {passed.Sum(static run => run.TimesRefused)} refused; "
            + $"{passed.Sum(static run => run.Repairs)} repairs");
    return (ulong)passed.Count == count ? 0 : 1;
}

ulong Number(string name, ulong fallback) =>
    values.TryGetValue(name, out var text) ? ulong.Parse(text, CultureInfo.InvariantCulture) : fallback;
