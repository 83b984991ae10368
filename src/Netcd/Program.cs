using System.Collections;
using System.Diagnostics;
using Netcd.Configuration;
using Netcd.Gateway;
using Netcd.Logging;

namespace Netcd;

/// <summary>The way in: reads the command line and does what it asks for.</summary>
internal static class Program
{
    private static async Task<int> Main(string[] args)
    {
        if (args is ["gateway", .. var rest])
        {
            return await GatewayCommand.RunAsync(rest);
        }

        switch (CommandLine.Read(args, EnvironmentVariables(), MemberSettings.ExistsAlready))
        {
            case CommandLine.ShowHelp:
                return await StandardStream.PrintAsync(HelpText.Full());
            case CommandLine.ShowVersion:
                return await StandardStream.PrintAsync(VersionText.All);
            case CommandLine.ShowSettings settings:
                var printed = await StandardStream.PrintAsync(settings.Text);
                return printed == 0 ? await TellAsync(settings.Outcome) : printed;
            case CommandLine.Refused refused:
                return await TellAsync(refused);
            case CommandLine.RunServer run:
                return await RunAsync(run, args);

            case var other:
                throw new UnreachableException($"{other} is no command line.");
        }
    }

    private static async Task<int> RunAsync(CommandLine.RunServer run, string[] args)
    {
        LogOutputs log;
        try
        {
            log = LogOutputs.Open(
                run.Settings.LogOutputs, run.Settings.NameOf(EtcdFlags.LogOutputs), run.Settings.LogsJson);
        }
        catch (IOException failure)
        {
            await using var stderr = StandardStream.TextTo(StandardStream.Error());
            RefusalText.Write(new CommandLine.Refused(Syntax: [], [failure.Message]), stderr, TimeProvider.System);
            return 1;
        }

        using var server = new NetcdProcess(run.Settings, args, log);
        return await server.RunAsync(run.Notes);
    }

    /// <summary>Tells on stderr what is wrong or odd.</summary>
    private static async Task<int> TellAsync(CommandLine outcome)
    {
        await using var stderr = StandardStream.TextTo(StandardStream.Error());
        if (outcome is CommandLine.RunServer run)
        {
            RefusalText.WriteWarnings(run.Notes, stderr, TimeProvider.System);
        }

        if (outcome is not CommandLine.Refused refused)
        {
            return 0;
        }

        RefusalText.Write(refused, stderr, TimeProvider.System);
        return refused.ExitCode;
    }

    private static Dictionary<string, string> EnvironmentVariables()
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
        {
            variables.Add((string)variable.Key, (string?)variable.Value ?? "");
        }

        return variables;
    }
}
