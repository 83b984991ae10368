using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Api.Metrics;
using Netcd.Configuration;
using Netcd.Flags;
using Netcd.Host.Ports;
using Netcd.Hosting;
using Netcd.Http.Accepting;
using Netcd.Logging;
using Netcd.Platform;
using Netcd.Server.Logging;
using Netcd.Tls;

namespace Netcd.Agent;

/// <summary><c>netcd backup-agent</c>: writes the continuous backup of an etcd cluster as its client.</summary>
internal static class AgentCommand
{
    private const int Failure = 1;
    private const int InvalidFlags = 2;

    /// <summary>Runs until a termination signal arrives.</summary>
    /// <param name="arguments">The arguments after "backup-agent".</param>
    /// <param name="variables">The environment.</param>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments, IReadOnlyDictionary<string, string> variables)
    {
        var parsed = new FlagSet(AgentFlags.All).Parse(arguments);
        if (parsed.HelpRequested)
        {
            return await RawStandardStream.PrintAsync(Help());
        }

        if (parsed is { Positional.Count: > 0, Problems.Count: 0 })
        {
            var position = arguments.Count - parsed.Positional.Count + 1; // The word itself may be a password.
            return await RefuseAsync([$"argument {position} after backup-agent is not a valid flag (remove it)"], InvalidFlags);
        }

        var (flags, problems) = AgentFlags.Read(parsed, variables);
        if (problems.Length > 0)
        {
            return await RefuseAsync(problems, InvalidFlags);
        }

        LogOutputs log;
        try
        {
            log = LogOutputs.Open(
                flags.Get(EtcdFlags.LogOutputs), flags.NameOf(EtcdFlags.LogOutputs), LogFlags.FormatOf(flags), LogFlags.RotationOf(flags));
        }
        catch (IOException failure)
        {
            return await RefuseAsync([failure.Message], Failure);
        }

        using (log)
        {
            return await ServeAsync(flags, log, variables);
        }
    }

    private static async Task<int> ServeAsync(FlagValues flags, LogOutputs log, IReadOnlyDictionary<string, string> variables)
    {
        var levels = new LogLevels(NetcdSettings.LevelOf(flags.Get(EtcdFlags.LogLevel)));
        using var loggers = new EtcdLoggerFactory(log, levels, TimeProvider.System);
        var logger = loggers.CreateLogger("backup");
        using var signal = new TerminationSignal(log.Flush, loggers.CreateLogger("osutil"));
        using var hangUp = SystemProcess.Current.Handle(ProcessSignal.HangUp, () => Reopen(log, logger));
        using var watchdog = SystemdNotification.StartWatchdog(variables, TimeProvider.System, logger);
        using var stopping = new CancellationTokenSource();
        BugReport.WriteOnUnhandledException(logger, log);
        StartupLog.WriteNotes([.. BackupFlags.Notes(flags), .. LogFlags.Notes(flags)], levelProblem: null, logger);
        var running = RunAgentAsync(flags, loggers, variables.GetValueOrDefault("NOTIFY_SOCKET"), stopping.Token);
        if (!await signal.ArrivesBeforeAsync(running))
        {
            await running;
            return Failure;
        }

        // A call to the object store cannot be canceled, and need not be awaited: etcd keeps what the backup lacks.
        await stopping.CancelAsync();
        await running.WaitAsync(BackupAgent.StopTimeout + TimeSpan.FromSeconds(1)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        log.Flush();
        signal.TerminateProcess();
        return 0;
    }

    /// <summary>Returns after a stop, or if the agent cannot start.</summary>
    private static async Task RunAgentAsync(FlagValues flags, EtcdLoggerFactory loggers, string? notifySocket, CancellationToken stopping)
    {
        var logger = loggers.CreateLogger("backup");
        try
        {
            var archive = BackupFlags.Read(flags)!; // The flags are checked.
            var client = AgentEndpoints.ReadOptions(flags);
            var options = new AgentOptions(archive, flags.Get(AgentFlags.DataDir), AgentEndpoints.Read(flags, client))
            {
                SnapshotInterval = flags.Get(AgentFlags.SnapshotInterval),
                HasCredentials = Array.Exists([AgentFlags.User, AgentFlags.Token, AgentFlags.Cert], flag => flags.Get(flag).Length > 0),
            };
            using var agent = new BackupAgent(options, TimeProvider.System, logger);
            using var meters = new MeterReader();
            ProcessMetrics.Add(meters.Meter);
            AgentInstruments.Add(meters.Meter, () => agent.Status);
            CertificateMetrics.Add(meters.Meter, new AgentCertificate(flags.Get(AgentFlags.Cert), client).ReadExpiries);
            using var ports = new ListenPorts(ListenSocket.Open);
            ports.Open(PortKind.Metrics, flags.Get(AgentFlags.MetricsUrls).Urls, $"{AgentFlags.MetricsUrls}", tls: null);
            var server = new PortServer(
                ports, PortLimits.ForOpenFiles(SystemProcess.Current.OpenFilesMax), new RejectedConnectionLog(TimeProvider.System, logger),
                new GuardCounters(TimeProvider.System, logger), loggers);
            await using var listeners = await server.ServeMetricsAsync(new AgentApi(agent, new MetricsEndpoint(meters)));
            await agent.CheckAsync(stopping);
            HostLog.AgentReady(logger, VersionText.Lines[0]);
            SystemdNotification.SendReady(notifySocket, logger);
            await agent.RunAsync(stopping);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            HostLog.CannotStart(logger, failure.Message);
        }
    }

    private static void Reopen(LogOutputs log, ILogger logger)
    {
        try
        {
            log.Reopen();
        }
        catch (IOException failure)
        {
            HostLog.NotReopened(logger, failure.Message);
        }
    }

    private static async Task<int> RefuseAsync(IEnumerable<string> problems, int exitCode)
    {
        await using var stderr = RawStandardStream.CreateWriter(RawStandardStream.Error());
        await stderr.WriteAsync(string.Concat(problems.Select(static problem => problem + "\n")));
        return exitCode;
    }

    private static string Help()
    {
        var text = new StringBuilder(
            "Writes the continuous backup of an etcd or netcd cluster, as a client that only reads.\n\n"
            + "Usage:\n  netcd backup-agent --endpoints URLS --backup-url URL --data-dir DIR [flags]\n");
        Add("Flags of the agent", AgentFlags.Own);
        Add("Flags of etcdctl, also as variables such as ETCDCTL_CACERT", AgentFlags.OfEtcdctl);
        Add("Flags of a member, also as variables such as ETCD_BACKUP_URL", AgentFlags.OfMember);
        return text.ToString();

        void Add(string heading, IEnumerable<Flag> flags)
        {
            text.Append('\n').Append(heading).Append(":\n");
            foreach (var flag in flags)
            {
                text.Append("  ").Append(flag).Append(" '").Append(flag.DefaultText).Append("'\n    ").Append(flag.Help).Append('\n');
            }
        }
    }
}
