using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Api;
using Netcd.Api.Metrics;
using Netcd.Configuration;
using Netcd.Consoles;
using Netcd.Discovery;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Flags;
using Netcd.Host;
using Netcd.Host.Ports;
using Netcd.Host.Tls;
using Netcd.Hosting;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Logging;
using Netcd.Platform;
using Netcd.Proxying;
using Netcd.Rejoining;
using Netcd.Server;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Entries;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Repair;
using Netcd.Server.Startup.Rejoining;
using Netcd.Server.V2.Auth;
using Netcd.StatefulSets;
using Netcd.Telemetry;
using Netcd.Tls;
using Netcd.Transport.Inquiry;

namespace Netcd;

/// <summary>The composition root: runs one server from its first log line to its exit code.</summary>
internal sealed class NetcdProcess : IDisposable
{
    private const int Success = 0;
    private const int Failure = 1;

    private readonly NetcdSettings _settings;
    private readonly IReadOnlyList<string> _arguments;
    private readonly LogOutputs _log;
    private readonly LogLevels _levels;
    private readonly EtcdLoggerFactory _loggers;
    private readonly ILogger _logger;
    private readonly ILogger _serverLogger;
    private readonly TerminationSignal _signal;
    private readonly IDisposable _hangUp;
    private readonly RejectedConnectionLog _rejections;
    private readonly GuardCounters _guards;
    private readonly LowWakeupTimeProvider _time = new();
    private readonly MeterReader _meters = new();
    private readonly StatefulSetMember? _statefulSet;
    private readonly string? _notifySocket = Environment.GetEnvironmentVariable("NOTIFY_SOCKET");
    private StartTimeoutExtender? _startTimeout;
    private AuditFile? _audit;
    private LimitsFileReloader? _limits;
    private TelemetryExport? _telemetry;
    private bool _hasSkippedRejoin;

    /// <param name="settings">The server's settings.</param>
    /// <param name="arguments">The command-line arguments.</param>
    /// <param name="log">The log outputs, disposed with the server.</param>
    public NetcdProcess(NetcdSettings settings, IReadOnlyList<string> arguments, LogOutputs log)
    {
        _log = log;
        _settings = settings;
        _arguments = arguments;
        _levels = new LogLevels(settings.LogLevel);
        _loggers = new EtcdLoggerFactory(_log, _levels, TimeProvider.System);
        _logger = _loggers.CreateLogger("etcdmain");
        _serverLogger = _loggers.CreateLogger("etcdserver");
        _signal = new TerminationSignal(_log.Flush, _loggers.CreateLogger("osutil"));
        _hangUp = SystemProcess.Current.Handle(ProcessSignal.HangUp, ReopenLogs);
        _rejections = new RejectedConnectionLog(TimeProvider.System, _loggers.CreateLogger("embed"));
        _guards = new GuardCounters(TimeProvider.System, _serverLogger);
        _guards.AddTo(_meters.Meter);
        _statefulSet = settings.Pod is { } pod ? new StatefulSetMember(pod, settings, _loggers) : null;
        BugReport.WriteOnUnhandledException(_logger, _log);
    }

    /// <summary>Whether the member must be started again, to repair itself or to rejoin.</summary>
    public bool MustRestart { get => field && !_signal.HasArrived; private set; }

    /// <summary>Whether a start that skipped --rejoin has found the member removed. The next one waits for the cluster.</summary>
    public bool MustRejoin { get; set; }

    /// <summary>Runs until a signal or a failure. After a signal it does not return, but terminates the process with that signal.</summary>
    public async Task<int> RunAsync(IEnumerable<StartupNote> notes)
    {
        StartupLog.WriteNotes(notes, _levels.SetPackages(_settings.LogPackageLevels), _loggers.CreateLogger("flags"));
        var isNew = !MemberOptionsFactory.MemberExists(_settings);
        StartupLog.WriteVersions(isNew, _settings.DataDir, _logger);
        if (_settings.DataDirIsDefault)
        {
            HostLog.DefaultDataDir(_logger, _settings.DataDir);
        }

        return await ListenAndServeAsync(isNew);
    }

    public void Dispose()
    {
        _statefulSet?.Dispose();
        _startTimeout?.Dispose();
        _audit?.Dispose();
        _limits?.Dispose();
        _telemetry?.Dispose();
        _meters.Dispose();
        _time.Dispose();
        _hangUp.Dispose();
        _signal.Dispose();
        _loggers.Dispose();
        _log.Dispose();
    }

    /// <summary>Handles SIGHUP, which logrotate sends after rotating the files, and a terminal sends when it closes.</summary>
    private void ReopenLogs()
    {
        foreach (var reopen in (Action[])[_log.Reopen, () => _audit?.Reopen()])
        {
            try
            {
                reopen();
            }
            catch (IOException failure)
            {
                HostLog.NotReopened(_logger, failure.Message);
            }
        }
    }

    private async Task<int> ListenAndServeAsync(bool isNew)
    {
        try
        {
            SocketThreads.Enable(_loggers.CreateLogger("embed"));
            _telemetry = TelemetryExport.Start(_settings, _loggers.CreateLogger("embed"));
            var clientTls = OpenTls(_settings.ClientTls, _settings.UrlsWithClientTls);
            var peerTls = OpenTls(_settings.PeerTls, _settings.ListenPeerUrls);
            CertificateMetrics.Add(_meters.Meter, clientTls, peerTls);
            FeatureGateMetrics.Add(_meters.Meter, _settings.Gates);
            _audit = _settings.AuditLog is { } file
                ? AuditFile.Open(file, _settings.NameOf(EtcdFlags.AuditLog), _logger)
                : null;
            using var ports = new ListenPorts(ListenSocket.Open);
            Listen(ports, clientTls, peerTls);
            StartupLog.WriteListening(ports, _logger);
            if (_settings.RunsAsProxy)
            {
                var finding = FindClusterAsync();
                return await _signal.ArrivesBeforeAsync(finding)
                    ? EndBySignal()
                    : await ServeAsProxyAsync(await finding, ports, clientTls, peerTls);
            }

            _limits = _settings.ClientLimitsFile is { } limits
                ? new LimitsFileReloader(_settings.NameOf(EtcdFlags.ClientLimitsFile), limits, isNew, TimeProvider.System, _serverLogger)
                {
                    HasCertificates = _settings.ClientTls.RequiresClientCertificate,
                }
                : null;
            _limits?.AddMetrics(_meters.Meter);
            StartupLog.WriteSettings(_settings, isNew, _serverLogger);

            // Exiting during startup is as safe as a crash, and nothing has been acknowledged yet.
            var dialing = new PeerTls(peerTls, TimeProvider.System, _settings.PeerDomain(hostsAreKnown: !isNew))
            {
                SourceAddress = _settings.PeerSourceAddress,
            };
            var rejoining = new RejoinTls(clientTls, peerTls, TimeProvider.System);
            var starting = Task.Run(() => StartMemberAsync(dialing, rejoining, ports, peerTls));
            try
            {
                return await _signal.ArrivesBeforeAsync(starting)
                    ? EndBySignal()
                    : await ServeAsync(await starting, ports, dialing, rejoining);
            }
            catch (ClusterFullException full) when (_settings.Discovery.FallsBackToProxy)
            {
                HostLog.FallsBackToProxy(_logger, full.Message);
                ports.Close(PortKind.Peer);
                return await ServeAsProxyAsync(_settings with { InitialCluster = full.InitialCluster }, ports, clientTls, peerTls);
            }
        }
        catch (Exception failure) when (failure is IOException or MemberStartException or EntryNotApplicableException)
        {
            var reason = Damage.Of(failure) is { } damage
                ? DamageAdvice.Describe(failure, damage, MemberOptionsFactory.Create(_settings), new PhysicalFileSystem())
                : failure.Message;
            HostLog.CannotStart(_logger, reason);
            return Failure;
        }
#pragma warning disable CA1031 // Any exception must be logged here, before the log is closed.
        catch (Exception bug)
#pragma warning restore CA1031
        {
            BugReport.Write(_logger, bug);
            return Failure;
        }
    }

    /// <summary>Loads the certificates of one kind of listener. Generates one if --auto-tls is set.</summary>
    private TlsFileReloader OpenTls(TlsSettings settings, IReadOnlyList<HostUrl> urls)
    {
        var logger = _loggers.CreateLogger("embed");
        if (settings.UsesAutoTls && AutoCertificate.Ensure(settings, urls, TimeProvider.System.GetUtcNow()))
        {
            HostLog.CertificateMade(logger, settings.AutoTlsDirectory);
        }

        if (settings.UsesAutoTls || settings.HasCertificate)
        {
            HostLog.TlsSettings(logger, settings);
        }

        return new TlsFileReloader(settings, TimeProvider.System, logger);
    }

    private void Listen(ListenPorts ports, TlsFileReloader clientTls, TlsFileReloader peerTls)
    {
        ports.Open(PortKind.Peer, _settings.ListenPeerUrls, _settings.NameOf(EtcdFlags.ListenPeerUrls), peerTls);
        ports.Open(PortKind.Client, _settings.ListenClientUrls, _settings.NameOf(EtcdFlags.ListenClientUrls), clientTls);
        ports.Open(PortKind.ClientHttp, _settings.ListenClientHttpUrls, _settings.NameOf(EtcdFlags.ListenClientHttpUrls), clientTls);
        ports.Open(PortKind.Metrics, _settings.ListenMetricsUrls, _settings.NameOf(EtcdFlags.ListenMetricsUrls), clientTls);
        ports.Open(PortKind.Console, _settings.ConsoleUrls, _settings.NameOf(EtcdFlags.ConsoleUrls), clientTls);
        ConsoleHandlers.WarnOfBypass(_settings, _logger);
    }

    private async Task<MemberHost> StartMemberAsync(PeerTls dialing, RejoinTls rejoining, ListenPorts ports, TlsFileReloader peerTls)
    {
        var files = new PhysicalFileSystem();
        if (_notifySocket is [_, ..])
        {
            _startTimeout = new StartTimeoutExtender(_notifySocket, () => files.TransferredBytes, TimeProvider.System, _logger);
        }

        var dependencies = new HostDependencies { Time = _time, Files = files };
        var options = MemberOptionsFactory.Create(_settings);
        var v3 = _settings.V3 is { Jwt: { } jwt } // First of all, so that a wrong key leaves no trace in the cluster.
            ? _settings.V3.Options with { JwtKey = JwtKeyLoader.Load(_settings.NameOf(V3Flags.Token), jwt) }
            : _settings.V3?.Options;
        if (v3?.JwtKey?.FindWeakness() is { } weakness)
        {
            HostLog.Warning(_logger, $"{_settings.NameOf(V3Flags.Token)}: {weakness}");
        }

        if (MemberOptionsFactory.MemberExists(_settings) && V2Deprecation.FindForbiddenData(_settings, dependencies.Files) is { } forbidden)
        {
            throw new MemberStartException(forbidden);
        }

        var root = ReadRootPassword(out var rootProblem);
        if (_statefulSet is not null)
        {
            options = await _statefulSet.PlaceAsync(options, (dialing, rejoining), ReadRejoinLogin() ?? root, () => CreateServer(ports));
            ports.Close(PortKind.Peer);
            ports.Open(PortKind.Peer, _settings.ListenPeerUrls, _settings.NameOf(EtcdFlags.ListenPeerUrls), peerTls);
        }
        else if (_settings.Rejoin is [var running, ..])
        {
            var listed = await RejoinAsync(running, rejoining, dialing, options, dependencies.Files);
            _hasSkippedRejoin = listed is null;
            options = listed is null ? options : MemberRejoiner.JoinOptionsOf(options, listed);
        }

        if (!MemberOptionsFactory.MemberExists(_settings))
        {
            options = await CreateDiscovery().JoinAsync(options, CancellationToken.None);
        }
        else if (_settings.Discovery.UsesService)
        {
            HostLog.DiscoveryIgnored(_logger, _settings.DataDir);
        }

        var hostOptions = new MemberHostOptions
        {
            Member = options with { HostSettings = ComparedSettings.Of(_settings, v3, _limits?.First) },
            Api = ApiOptions(),
            V3 = v3,
            RootPassword = root is null ? default : Encoding.UTF8.GetBytes(root.Decode().Password),
            RootPasswordProblem = rootProblem,
            ServesJsonGateway = _settings.V3 is { HasGateway: true },
            PeerTls = dialing,
        };
        return await MemberHost.StartAsync(hostOptions, dependencies, CreateServer(ports), _meters, _loggers, CancellationToken.None);
    }

    /// <summary>Returns null if the member starts from its data without having asked the cluster.</summary>
    private async Task<RemoteCluster?> RejoinAsync(
        HostUrl running, RejoinTls tls, PeerTls dialing, MemberOptions options, IFileSystem files)
    {
        LoginFile? login;
        try
        {
            login = ReadRejoinLogin();
        }
        catch (TlsFileException failure) when (!MustRejoin && MemberRejoiner.StartsDespite(failure.Message, options, files, _serverLogger))
        {
            return null;
        }

        using var cluster = new RejoinClient(running, tls, login, options.ElectionTimeout);
        using var inquiry = new ClusterInquiry(options.ElectionTimeout, TimeProvider.System, _loggers, dialing);
        var rejoiner = new MemberRejoiner(cluster, options, files, TimeProvider.System, _serverLogger)
        {
            IsRunningAsync = (member, cancellationToken) => cluster.IsRunningAsync(member, inquiry, cancellationToken),
            CheckQuorumAsync = cluster.CheckQuorumAsync,
        };
        return MustRejoin ? await rejoiner.PrepareAsync(CancellationToken.None) : await rejoiner.TryPrepareAsync(CancellationToken.None);
    }

    /// <summary>A member with data needs the file only if authentication turns out to be off.</summary>
    private LoginFile? ReadRootPassword(out string? problem)
    {
        var flag = _settings.NameOf(EtcdFlags.RootPasswordFile);
        problem = null;
        try
        {
            var root = _settings.RootPasswordFile.Length > 0 ? LoginFile.ReadRootPassword(flag, _settings.RootPasswordFile) : null;
            if (root?.Warning is { } oddity)
            {
                HostLog.Warning(_logger, $"{flag}: {oddity}");
            }

            return root;
        }
        catch (TlsFileException failure) when (MemberOptionsFactory.MemberExists(_settings))
        {
            problem = failure.Message;
            HostLog.Warning(_logger, problem);
            return null;
        }
    }

    private LoginFile? ReadRejoinLogin() => _settings.RejoinLoginFile.Length > 0
        ? LoginFile.Read(_settings.NameOf(EtcdFlags.RejoinLoginFile), _settings.RejoinLoginFile)
        : null;

    private PortServer CreateServer(ListenPorts ports) =>
        new(ports, PortLimits.ForOpenFiles(SystemProcess.Current.OpenFilesMax), _rejections, _guards, _loggers)
        {
            AcceptsPlainPeersUntil = _statefulSet?.AcceptsPlainPeersUntil ?? CancellationToken.None,
            Heap = HeapMonitor.OfThisProcess(ownsProcess: true),
        };

    private async Task<int> ServeAsync(MemberHost started, ListenPorts ports, PeerTls peerTls, RejoinTls clientTls)
    {
        await using var host = started;
        var member = host.Member;
        member.Prefixes.HasOpenMetrics = _settings.HasOpenMetrics;
        _limits?.Start(limits =>
        {
            member.Clients.Limits.Apply(limits);
            member.Prefixes.Apply(limits);
            member.ChangeSetting(SharedSettings.LimitsFile, ComparedSettings.Format(limits));
        });
        StartupLog.WriteNowServing(_settings, member.Id, _serverLogger);
        using var clients = ConsoleHandlers.Create(
            _settings, host.ClientApi, host.ConsoleClientApi, () => MemberProbes.Of(member, _meters, peerTls, clientTls), member, _meters,
            _time, ForAllowedHosts);
        using var stop = new CancellationTokenSource();
        var serving = host.ServeAsync(CreateServer(ports), clients.Handlers, () => WriteReady(member), stop.Token);
        var reconciling = _statefulSet?.RunAsync(member, stop.Token) ?? Task.CompletedTask;
        var isSignaled = await _signal.ArrivesBeforeAsync(serving);
        MustRestart = !isSignaled && member.StoppedForRepair;
        if (isSignaled)
        {
            await (_statefulSet?.LeaveIfUnwantedAsync(member) ?? Task.CompletedTask);
        }

        await stop.CancelAsync();
        await Task.WhenAll(serving, reconciling);
        StartupLog.WriteClosed(_settings, _serverLogger);

        // A member that has served was removed on purpose, and stays out.
        MustRejoin = _hasSkippedRejoin && !isSignaled && !member.Published.IsCompletedSuccessfully
            && member.Completion is { IsCompletedSuccessfully: true, Result: MemberStopReason.Removed };
        MustRestart |= MustRejoin;
        return MustRejoin ? Failure : ExitCodeOf(member.Completion);
    }

    private ClusterDiscovery CreateDiscovery() => new(_settings.Discovery, _loggers.CreateLogger("discovery"));

    /// <summary>
    /// Returns the settings with the discovered cluster for a new proxy. A restarted proxy uses its cluster file instead.
    /// </summary>
    private async Task<NetcdSettings> FindClusterAsync()
    {
        if (!ProxyClusterFile.ExistsIn(_settings.DataDir))
        {
            return _settings with { InitialCluster = await CreateDiscovery().FindAsync(_settings.InitialCluster, CancellationToken.None) };
        }

        if (_settings.Discovery.UsesService)
        {
            HostLog.DiscoveryIgnored(_logger, _settings.DataDir);
        }

        return _settings;
    }

    private async Task<int> ServeAsProxyAsync(NetcdSettings settings, ListenPorts ports, TlsFileReloader clientTls, TlsFileReloader peerTls)
    {
        using var proxy = new ProxyServer(
            settings, new RejoinTls(clientTls, peerTls, TimeProvider.System),
            new PeerTls(peerTls, TimeProvider.System, settings.PeerDomain(hostsAreKnown: true)), _meters, _loggers);
        var limits = PortLimits.ForOpenFiles(SystemProcess.Current.OpenFilesMax).ForProxy();
        var heap = HeapMonitor.OfThisProcess(ownsProcess: true);
        var host = new ProxyHost(new PortServer(ports, limits, _rejections, _guards, _loggers) { Heap = heap }, _signal);
        using var clients = ConsoleHandlers.Create(
            settings, proxy.Clients, proxy.Clients, proxy.CreateProbes, member: null, meters: null, _time, ForAllowedHosts);
        await host.ServeAsync(proxy.Refresher, clients.Handlers, proxy.Metrics, WriteReady);
        return EndBySignal();
    }

    private IHttpHandler ForAllowedHosts(IHttpHandler api) => _settings.HostWhitelist.Contains(HostWhitelist.Wildcard)
        ? api
        : new HostWhitelist(_settings.HostWhitelist, api, _rejections);

    private void WriteReady(Member member)
    {
        if (V2AuthRecords.IsEnabledIn(member.V2Store))
        {
            HostLog.AuthIsOn(_logger);
        }

        if (_settings.IsV2OffByDefault && V2Rollback.HasData(member.V2Store))
        {
            HostLog.V2DataIsHidden(_logger);
        }

        if (member.V3.IsAuthEnabled && _settings is { ServesV2: true, IsV2Requested: false, IsDiscoveryService: false }
            && V2Rollback.HasData(member.V2Store))
        {
            HostLog.V2DataIsClosed(_logger);
        }

        WriteReady();
    }

    private void WriteReady()
    {
        HostLog.Ready(_logger);
        StartupLog.WriteServing(_settings.ClientUrls, _logger);
        _startTimeout?.Dispose();
        SystemdNotification.SendReady(_notifySocket, _logger);
    }

    private int ExitCodeOf(Task<MemberStopReason> completion)
    {
        if (!completion.IsCompletedSuccessfully)
        {
            return Failure; // The member has already logged why it failed.
        }

        if (completion.Result == MemberStopReason.Removed)
        {
            HostLog.PermanentlyRemoved(_serverLogger);
            if (_statefulSet is null)
            {
                HostLog.DataDirMustBeRemoved(_serverLogger, _settings.DataDir);
            }

            _statefulSet?.Retire();
            return Success;
        }

        return EndBySignal();
    }

    private int EndBySignal()
    {
        _audit?.Flush();
        _telemetry?.Dispose();
        _log.Flush();
        _signal.TerminateProcess();
        return Success;
    }

    private Action<string>? WriteAudit => _audit is null ? null : _audit.Write;

    private ApiOptions ApiOptions() => new()
    {
        CorsOrigins = [.. _settings.AllowedOrigins],
        HostNames = [.. _settings.HostNames],
        CommandLine = [Environment.ProcessPath ?? "netcd", .. new FlagSet(EtcdFlags.All).MaskSecrets(_arguments)],
        ClientCertAuth = _settings.ClientTls.ClientCertAuth,
        ServesV2 = _settings.ServesV2,
        IsV2Requested = _settings.IsV2Requested || _settings.IsDiscoveryService,
        IsDiscoveryService = _settings.IsDiscoveryService,
        WriteAudit = WriteAudit,
        SetLogLevel = level => _levels.SetAll(EtcdLevels.Of(level, eventId: default)),
    };
}
