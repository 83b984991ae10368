namespace Netcd.Ctl.CommandLine;

/// <summary>Terminates the command with a message and an exit code.</summary>
internal sealed class CommandException(int exitCode, string message) : Exception(message)
{
    public int ExitCode => exitCode;

    /// <summary>Whether a retry may succeed: the request was not rejected, but no member responded.</summary>
    public bool IsTransient { get; init; }
}
