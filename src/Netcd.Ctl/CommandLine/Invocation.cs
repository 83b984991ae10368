using System.Collections.Concurrent;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.CommandLine;

/// <summary>One invocation of a command: its flags, arguments, streams and environment.</summary>
/// <param name="Flags">The command's own flags and arguments.</param>
/// <param name="Global">The global flags.</param>
/// <param name="Console">Standard input, output and error.</param>
/// <param name="Variables">The environment variables.</param>
internal sealed record Invocation(
    ParsedFlags Flags, ParsedFlags Global, Terminal Console, IReadOnlyDictionary<string, string> Variables)
{
    public IReadOnlyList<string> Arguments => Flags.Arguments;

    /// <summary><c>simple</c>, <c>extended</c> or <c>json</c>.</summary>
    public string Format => Global.Text("output");

    /// <summary>Whether the program was invoked as etcdctl, and so must print only what etcdctl prints.</summary>
    public bool IsEtcdctl { get; init; }

    /// <summary>Whether the command is one of etcdctl's v2 commands.</summary>
    public bool IsEtcdctlCommand { get; init; }

    /// <summary>The API that <c>--api</c> names, or that the command has chosen since; null if there is none yet.</summary>
    public EtcdApi? Api { get; init; }

    /// <summary>Explains a refused login.</summary>
    public PasswordHint PasswordHint { get; } = new();

    /// <summary>The last failure of a v3 command at each endpoint. etcdctl's error says only that the deadline was exceeded.</summary>
    public ConcurrentDictionary<Uri, Exception> LastFailures { get; } = [];

    /// <summary>A command on keys calls it if it has found none. It says so if only the other API is in use.</summary>
    public Func<Task> OnNothingFound { get; init; } = static () => Task.CompletedTask;

    /// <summary>The clock for <c>--total-timeout</c>, and for times such as "ten minutes ago".</summary>
    public TimeProvider Clock { get; init; } = Console.Clock;

    /// <summary>Whether to print JSON for commands other than those on keys, which etcdctl never does.</summary>
    public bool WantsJson => Format == "json" && !IsEtcdctl;

    /// <summary>Whether the output has a format for programs, in either command table.</summary>
    public bool PrintsData => Global.Definitions.Any(static flag => flag.Name == "write-out")
        ? new[] { Global.Text("write-out"), Variable("ETCDCTL_WRITE_OUT") }.Any(static format => format is "json" or "protobuf" or "fields")
        : Format == "json";

    /// <summary>Returns an environment variable; empty if it is not set.</summary>
    public string Variable(string name) => Variables.GetValueOrDefault(name, "");

    /// <summary>Returns a positional argument.</summary>
    /// <exception cref="CommandException">The argument is missing.</exception>
    public string Argument(int index, string problem) =>
        index < Arguments.Count ? Arguments[index] : throw CommandException.Error(ExitCode.BadArguments, problem);
}
