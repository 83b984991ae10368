using Netcd.Ctl.Output;

namespace Netcd.Ctl.CommandLine;

/// <summary>One call of a command: what it was given, and where it reads and writes.</summary>
/// <param name="Flags">The command's own flags and arguments.</param>
/// <param name="Global">The flags before the command.</param>
/// <param name="Console">Standard input, output and errors.</param>
/// <param name="Variables">The environment.</param>
internal sealed record Invocation(
    ParsedFlags Flags, ParsedFlags Global, Terminal Console, IReadOnlyDictionary<string, string> Variables)
{
    public IReadOnlyList<string> Arguments => Flags.Arguments;

    /// <summary><c>simple</c>, <c>extended</c> or <c>json</c>.</summary>
    public string Format => Global.Text("output");

    /// <summary>Whether the program was called etcdctl, and so adds nothing to what that prints.</summary>
    public bool IsEtcdctl { get; init; }

    /// <summary>Whether a program reads the answer. etcdctl writes JSON about keys only.</summary>
    public bool WantsJson => Format == "json" && !IsEtcdctl;

    /// <summary>A variable; empty if it is not set.</summary>
    public string Variable(string name) => Variables.GetValueOrDefault(name, "");

    /// <summary>The argument at a place.</summary>
    /// <exception cref="CommandException">The argument is missing.</exception>
    public string Argument(int place, string problem) =>
        place < Arguments.Count ? Arguments[place] : throw new CommandException(ExitCode.BadArguments, $"Error:  {problem}");
}
