namespace Netcd.Ctl.Output;

/// <summary>Terminates the command with a message and an exit code.</summary>
internal sealed class CommandException(int exitCode, string message, Exception? cause = null) : Exception(message, cause)
{
    public int ExitCode => exitCode;

    /// <summary>Whether a retry may succeed: the request was not rejected, but no member responded.</summary>
    public bool IsTransient { get; init; }

    /// <summary>Begins the message as etcdctl's v2 commands do.</summary>
    public static CommandException Error(int exitCode, string text) => new(exitCode, $"Error:  {text}");

    /// <summary>The arguments cannot be followed. The reason has no full stop.</summary>
    public static CommandException Usage(string reason) => Error(Output.ExitCode.BadArguments, $"{reason}.");
}
