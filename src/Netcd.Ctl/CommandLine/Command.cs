using System.Text.RegularExpressions;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.CommandLine;

/// <summary>A command, or a group of subcommands such as <c>member</c>.</summary>
internal sealed partial record Command(string Name, string Usage)
{
    /// <summary>The arguments as shown in the help, such as <c>&lt;key&gt; &lt;value&gt;</c>.</summary>
    public string Arguments { get; init; } = "";

    /// <summary>The most arguments that <see cref="Arguments"/> shows, before a <c>--</c> that begins a program.</summary>
    public int ArgumentsMax => Arguments.Split("[--]")[0] is var own && own.Contains("...", StringComparison.Ordinal)
        ? int.MaxValue
        : Placeholder().Count(own.Split('(')[0]);

    /// <summary>Returns what to do about a surplus argument, if the likely mistake is known. It has no full stop.</summary>
    public Func<string, string?>? SurplusAdvice { get; init; }

    /// <summary>The output formats of one of netcdctl's own commands.</summary>
    public IReadOnlyList<string> Formats { get; init; } = ["simple", "json"];

    public string Description { get; init; } = "";

    public IReadOnlyList<CommandFlag> Flags { get; init; } = [];

    /// <summary>
    /// Flags that etcdctl does not have. They are omitted from the etcdctl-compatible help, which wrapper scripts rely on.
    /// </summary>
    public IReadOnlyList<CommandFlag> ExtraFlags { get; init; } = [];

    /// <summary>The subcommands of a group; empty for a command.</summary>
    public IReadOnlyList<Command> Subcommands { get; init; } = [];

    /// <summary>Runs the command and returns the exit code.</summary>
    public Func<Invocation, Task<int>> Run { get; init; } = _ => Task.FromResult(ExitCode.Success);

    /// <summary>What the progress line calls a command that may work for minutes, such as "restoring". Null for the others.</summary>
    public string? Activity { get; init; }

    /// <summary>Whether etcdctl has this command too. Other commands are not listed when netcdctl is invoked as etcdctl.</summary>
    public bool IsEtcdctlCommand { get; init; } = true;

    /// <summary>Whether the help of etcdutl omits it.</summary>
    public bool IsHidden { get; init; }

    /// <inheritdoc cref="CommandFlag.IsOfEtcd36"/>
    public bool IsOfEtcd36 { get; init; }

    /// <summary>Calls <see cref="Run"/>, as a step of the progress line if it has an <see cref="Activity"/>.</summary>
    public async Task<int> RunWithProgressAsync(Invocation call)
    {
        if (call.PrintsData)
        {
            call.Console.Progress.YieldToData();
        }

        using var step = Activity is null ? null : call.Console.Progress.Begin(Activity);
        return await Run(call);
    }

    /// <summary>Returns whether a word on the command line names this command.</summary>
    public bool Matches(string word) => word == Name || (Name == "help" && word == "h");

    [GeneratedRegex(@"<[^>]*>|\[(?!options\])[^\]]*\]")]
    private static partial Regex Placeholder();
}
