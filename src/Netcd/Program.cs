using System.Collections;
using System.Diagnostics;
using Netcd.Agent;
using Netcd.Check;
using Netcd.Configuration;
using Netcd.Gateway;
using Netcd.Hosting;
using Netcd.Logging;
using Netcd.Platform;
using Netcd.Platform.Windows;
using Netcd.Server.Lifecycle;

namespace Netcd;

/// <summary>The entry point: parses the command line and runs the requested action.</summary>
internal static class Program
{
    private const string NoGrpcProxy =
        "netcd has no grpc-proxy (run 'etcd grpc-proxy' with the same flags: it works in front of netcd; or use 'netcd gateway start')";

    private const string NoServiceManager =
        "'netcd service' runs only when the service manager of Windows starts it (use 'sc.exe start', or leave out 'service')";

    private static Task<int> Main(string[] args) => args is ["service", .. var rest] ? RunAsServiceAsync(rest) : DispatchAsync(args);

    private static Task<int> RunAsServiceAsync(string[] args)
    {
        return OperatingSystem.IsWindows() && WindowsService.Run(Serve) is { } exitCode
            ? Task.FromResult(exitCode)
            : ReportAsync(new CommandLine.Invalid(Syntax: [], [NoServiceManager]));

        int Serve()
        {
            Environment.CurrentDirectory = AppContext.BaseDirectory; // A service starts in System32, which is no place for data.
            return DispatchAsync(args).GetAwaiter().GetResult();
        }
    }

    private static async Task<int> DispatchAsync(string[] args)
    {
        using var termination = TerminationSignal.HandleAsProcess1(exitCode: args is ["check", ..] ? 1 : 0);
        SystemTls.EnsureHome();
        if (args is ["gateway", .. var rest])
        {
            return await GatewayCommand.RunAsync(rest);
        }

        if (args is ["backup-agent", .. var flags])
        {
            return await AgentCommand.RunAsync(flags, EnvironmentVariables());
        }

        if (args is ["grpc-proxy", ..])
        {
            return await ReportAsync(new CommandLine.Invalid(Syntax: [], [NoGrpcProxy]));
        }

        switch (CommandLine.Read(
            args, EnvironmentVariables(), MemberOptionsFactory.MemberExists, DefaultRoutes.ListAddresses, ReleaseStamp.Read()))
        {
            case CommandLine.ShowHelp:
                return await RawStandardStream.PrintAsync(HelpText.Full());
            case CommandLine.ShowVersion:
                return await RawStandardStream.PrintAsync(VersionText.All);
            case CommandLine.ShowSettings settings:
                var printed = await RawStandardStream.PrintAsync(settings.Text);
                return printed == 0 ? await ReportAsync(settings.Outcome) : printed;
            case CommandLine.CheckMember check:
                return await CheckCommand.RunAsync(check);
            case CommandLine.Invalid refused:
                return await ReportAsync(refused);
            case CommandLine.RunServer run:
                int? exitCode;
                var mustRejoin = false;
                do
                {
                    (exitCode, mustRejoin) = await RunAsync(run, args, mustRejoin);
                }
                while (exitCode is null);

                return exitCode.Value;

            case var other:
                throw new UnreachableException($"{other} is no command line.");
        }
    }

    /// <summary>Returns no exit code if the server must start again, to repair itself or to rejoin.</summary>
    private static async Task<(int? ExitCode, bool MustRejoin)> RunAsync(CommandLine.RunServer run, string[] args, bool mustRejoin)
    {
        LogOutputs log;
        try
        {
            log = LogOutputs.Open(
                run.Settings.LogOutputs, run.Settings.NameOf(EtcdFlags.LogOutputs), run.Settings.LogFormat, run.Settings.LogRotation);
        }
        catch (IOException failure)
        {
            await using var stderr = RawStandardStream.CreateWriter(RawStandardStream.Error());
            CommandLineErrorWriter.Write(new CommandLine.Invalid(Syntax: [], [failure.Message]), stderr, TimeProvider.System);
            return (1, MustRejoin: false);
        }

        using var server = new NetcdProcess(run.Settings, args, log) { MustRejoin = mustRejoin };
        var exitCode = await server.RunAsync(run.Notes);
        return (server.MustRestart ? null : exitCode, server.MustRejoin);
    }

    /// <summary>Writes errors and warnings to stderr and returns the exit code.</summary>
    private static async Task<int> ReportAsync(CommandLine outcome)
    {
        await using var stderr = RawStandardStream.CreateWriter(RawStandardStream.Error());
        if (outcome is CommandLine.RunServer run)
        {
            CommandLineErrorWriter.WriteWarnings(run.Notes, stderr, TimeProvider.System);
        }

        if (outcome is not CommandLine.Invalid refused)
        {
            return 0;
        }

        CommandLineErrorWriter.Write(refused, stderr, TimeProvider.System);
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
