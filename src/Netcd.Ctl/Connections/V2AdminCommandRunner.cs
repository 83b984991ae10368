using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Connections;

/// <summary>Shared code of the member, user and role commands. Any failure results in exit code 1 and one message.</summary>
internal static class V2AdminCommandRunner
{
    /// <exception cref="CommandException">The number of arguments is wrong.</exception>
    public static void CheckArguments(Invocation call, int count, string problem)
    {
        if (call.Arguments.Count != count)
        {
            throw new CommandException(ExitCode.BadArguments, problem);
        }
    }

    /// <summary>Prints a confirmation message.</summary>
    public static void Confirm(Invocation call, string message)
    {
        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, json => json.WriteString("message", message));
        }
        else
        {
            call.Console.Output.WriteLine(message);
        }
    }

    public static Task<int> RunAsync(Invocation call, Func<NetcdClient, CancellationToken, Task> run) =>
        RunAsync(call, cluster => run(cluster.Client, cluster.TimeoutToken));

    public static async Task<int> RunAsync(Invocation call, Func<V2Session, Task> run)
    {
        using var cluster = await V2Session.OpenAsync(call);
        try
        {
            await run(cluster);
            return ExitCode.Success;
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            throw new CommandException(ExitCode.BadArguments, FailureMessages.Format(call, problem));
        }
    }
}
