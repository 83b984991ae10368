using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Connections;

/// <summary>The rule for the API of a line that both can run: <c>--api</c>, then <c>ETCDCTL_API</c>, then the cluster.</summary>
internal static class ApiChoice
{
    /// <summary><c>ApiSelector</c> reads it, wherever it stands, into <see cref="Invocation.Api"/>.</summary>
    public static CommandFlag Flag { get; } =
        new(FlagKind.Text, "api", "2 or 3: the API whose keys are meant (default: ETCDCTL_API, or the one that the cluster uses)")
        {
            Choices = ["2", "3"],
        };

    /// <exception cref="CommandException">The API is unknown.</exception>
    public static EtcdApi Parse(string flag) => flag switch
    {
        "2" or "v2" or "V2" => EtcdApi.V2,
        "3" or "v3" or "V3" => EtcdApi.V3,
        _ => throw CommandException.Error(ExitCode.BadArguments, $"--api is 2 or 3, not {SingleLine.Escape(flag)}"),
    };

    /// <exception cref="CommandException">The API is unknown.</exception>
    public static EtcdApi? OfVariable(IReadOnlyDictionary<string, string> variables) =>
        variables.GetValueOrDefault("ETCDCTL_API", "") switch
        {
            "" => null,
            "2" => EtcdApi.V2,
            "3" => EtcdApi.V3,
            var other => throw new CommandException(V3Exit.Failure, $"unsupported API version: {other}"),
        };

    /// <summary>Chooses for one of netcdctl's own commands.</summary>
    /// <param name="call">The invocation.</param>
    /// <param name="only">The API that alone can run the line, if any. The command refuses an <c>--api</c> that contradicts it.</param>
    /// <exception cref="CommandException">The variable is invalid, or the cluster does not tell.</exception>
    public static async Task<EtcdApi> ChooseAsync(Invocation call, EtcdApi? only = null) =>
        call.Api ?? only ?? OfVariable(call.Variables)
        ?? await ClusterApi.FindAsync(call, CommandSubject.KeysOrUsers, call.Arguments is [var key, ..] ? key : "");
}
