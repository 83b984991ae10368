using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Recovery;

/// <summary>Creates errors with etcdutl's prefix and exit codes.</summary>
internal static class EtcdutlError
{
    private const int Failed = 1;
    private const int BadArguments = 128;

    public static CommandException Of(string problem) => new(Failed, $"Error: {problem}");

    public static CommandException OfArguments(string problem) => new(BadArguments, $"Error: {problem}");
}
