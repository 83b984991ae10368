using Netcd.Ctl.Output;

namespace Netcd.Ctl.CommandLine;

/// <summary>The exit codes of the v3 commands of etcdctl and of etcdutl, which scripts depend on.</summary>
internal static class V3Exit
{
    public const int Failure = 1;
    public const int BadConnection = 2;
    public const int InvalidInput = 3;
    public const int BadFeature = 4;
    public const int Interrupted = 5;
    public const int BadArguments = 128;

    public static CommandException Error(int exitCode, string message) => new(exitCode, $"Error: {message}");

    public static CommandException Fail(string message) => Error(Failure, message);

    public static CommandException Usage(string message) => Error(BadArguments, message);

    /// <exception cref="CommandException">The condition does not hold.</exception>
    public static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw Usage(message);
        }
    }
}
