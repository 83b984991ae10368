using System.Text.RegularExpressions;

namespace Netcd.EndToEnd.Tests.Documents;

/// <summary>
/// Replaces a command of the manual that takes too long for a test. Checks whatever can be checked quickly, so that a command fails if
/// its program, options or names no longer exist.
/// </summary>
/// <param name="Command">The command's prefix. The remaining arguments are passed on.</param>
/// <param name="Replacement">A function of <c>prelude.sh</c> and its first arguments.</param>
/// <param name="Reason">Why the command itself is not run.</param>
internal sealed partial record CommandSubstitute(string Command, string Replacement, string Reason)
{
    /// <summary>The first match wins.</summary>
    public static IReadOnlyList<CommandSubstitute> All { get; } =
    [
        new("eng/test.sh", "check_script eng/test.sh", "This test is part of that run."),
        new("eng/package.sh", "check_script eng/package.sh", "It compiles for minutes; the tests of Installing/ use what it has made."),
        new("eng/debian-root.sh", "check_script eng/debian-root.sh", "It fetches a Debian."),
        new("eng/chaos.sh", "check_script eng/chaos.sh", "It takes a quarter of an hour; ChaosTests do the same briefly."),
        new("eng/checks/kubernetes/run.sh", "check_script eng/checks/kubernetes/run.sh", "It downloads Kubernetes and runs for minutes."),
        new("eng/checks/wine/run.sh", "check_script eng/checks/wine/run.sh", "It downloads Wine, and builds and runs for minutes."),
        new("eng/check.sh", "check_release_arguments", "It takes hours."),
        new("eng/stress.sh", "check_script eng/stress.sh", "It would repeat this test twenty times."),
        new("dotnet test", "check_tests", "These tests are run without the page, and some of its commands take an hour."),
        new("dotnet tool install --global", "check_tool",
            "It changes the home directory, and wants a package that takes a while to build."),
        new("dotnet run -c Release bench/packages.cs", "check_program bench/packages.cs",
            "It is compiled first, and then measures for half a minute."),
        new("dotnet run -c Release bench/v3-clients.cs", "check_program bench/v3-clients.cs", "It measures for over a minute."),
        new("dotnet run -c Release bench/v3-watches.cs", "check_program bench/v3-watches.cs", "It measures for minutes."),
        new("dotnet run -c Release --project bench/Netcd.LoadTest -- --only startup", "measure_once --only startup",
            "One short round will do."),
        new("dotnet run -c Release --project bench/Netcd.LoadTest", "check_workloads", "Its measurements take minutes."),
        new("dotnet run -c Release --project bench/Netcd.Benchmarks", "check_benchmarks", "They take an hour."),
        new("dotnet run -c Release --project tests/Netcd.FaultTest", "check_program tests/Netcd.FaultTest/Program.cs",
            "It measures for minutes; FaultTableTests run a part of it."),
        new("dotnet run -c Release --project bench/Netcd.PauseTest", "check_program bench/Netcd.PauseTest/Program.cs",
            "It fills 2.5 GB of memory."),
        new("bench/figures.py", "check_program bench/figures.py", "It measures for an hour."),
        new("bench/serial_time.py", "check_program bench/serial_time.py", "It measures for minutes."),
        new("bench/read_past.py", "check_program bench/read_past.py", "It writes several GB."),
        new("bench/undo_namespace.py", "check_program bench/undo_namespace.py", "It writes several GB."),
        new("bench/patroni_demotions.py", "check_program bench/patroni_demotions.py", "It measures for half an hour."),
        new("bench/kubernetes.sh", "check_script bench/kubernetes.sh", "It downloads Kubernetes and measures for minutes."),
        new("dotnet run --project tests/Netcd.Simulation -c Release", "simulate_once", "One seed will do."),
        new("prometheus", "check_prometheus", "It runs until Ctrl-C, and asks the members of a cluster that is not here."),
    ];

    /// <summary>Finds the substitute for a line's command, ignoring leading variable assignments.</summary>
    public static CommandSubstitute? Find(string line) => All.FirstOrDefault(substitute => substitute.Matches(CommandOf(line)));

    /// <summary>Returns the line with its command replaced.</summary>
    public string Replace(string line) =>
        $"{line[..^CommandOf(line).Length]}{Replacement}{CommandOf(line)[Command.Length..]}";

    private static string CommandOf(string line) => line[Variables().Match(line).Length..];

    private bool Matches(string command) => $"{command} ".StartsWith($"{Command} ", StringComparison.Ordinal);

    [GeneratedRegex(@"^([A-Z_]+=\S* )*")]
    private static partial Regex Variables();
}
