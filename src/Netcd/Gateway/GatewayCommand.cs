using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Discovery;
using Netcd.Flags;
using Netcd.Host.Ports;
using Netcd.Hosting;
using Netcd.Http.Accepting;
using Netcd.Logging;
using Netcd.Platform;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.Tls;

namespace Netcd.Gateway;

/// <summary><c>netcd gateway start</c>: a TCP proxy that gives all members of a cluster one address.</summary>
internal static class GatewayCommand
{
    /// <summary>Runs until a termination signal arrives.</summary>
    /// <param name="arguments">The arguments after "gateway".</param>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var flagSet = new FlagSet(GatewayFlags.All);
        var rest = flagSet.Parse(arguments).Positional; // As in etcd, flags may also come before "start".
        var parsed = flagSet.Parse([.. arguments.SkipLast(rest.Count), .. rest.Skip(1)]);
        if (rest is not ["start", ..] || parsed.HelpRequested)
        {
            return await RawStandardStream.PrintAsync(Help());
        }

        string[] problems = [.. parsed.Problems, .. parsed.Positional.Select(word => $"'{word}' is not a valid flag (remove it)")];
        if (problems.Length > 0)
        {
            await using var stderr = RawStandardStream.CreateWriter(RawStandardStream.Error());
            await stderr.WriteAsync(string.Concat(problems.Select(problem => problem + "\n")));
            return 1;
        }

        return await ServeAsync(new FlagValues(parsed, new ParsedEnvironment()));
    }

    private static async Task<int> ServeAsync(FlagValues flags)
    {
        using var log = LogOutputs.Open("default", "--log-outputs", LogFormat.Capnslog);
        using var loggers = new EtcdLoggerFactory(log, new LogLevels(EtcdLevel.Info), TimeProvider.System);
        using var signal = new TerminationSignal(log.Flush, loggers.CreateLogger("osutil"));
        using var hangUp = SystemProcess.Current.Handle(
            ProcessSignal.HangUp, static () => { }); // logrotate sends SIGHUP to every process named netcd.
        var logger = loggers.CreateLogger("tcpproxy");
        try
        {
            var urls = await GetEndpointsAsync(flags, logger);
            var listenEndPoint = Resolve(flags.Get(GatewayFlags.ListenAddress), GatewayFlags.ListenAddress)[0];
            if (Resolve(urls, GatewayFlags.Endpoints).Contains(listenEndPoint))
            {
                throw new IOException(
                    $"{GatewayFlags.Endpoints} has {listenEndPoint}, where the gateway itself listens (give client ports of members)");
            }

            var endPoints = urls.Select(url => new DnsEndPoint(url.Host, url.Port)).ToArray();
            var balancer = new GatewayBalancer(endPoints, flags.Get(GatewayFlags.RetryDelay), TimeProvider.System, logger);
            var limits = PortLimits.ForOpenFiles(SystemProcess.Current.OpenFilesMax).ForProxy();
            await using var listeners = new HttpListeners(limits.Clients, loggers);
            var time = TimeProvider.System;
            var memory = new ConnectionMemory(
                HeapMonitor.OfThisProcess(ownsProcess: true), new RejectedConnectionLog(time, logger),
                new GuardCounters(time, logger), time, logger);
            listeners.Add(Listen(listenEndPoint), new PortPipeline(new GatewayConnection(balancer), time) { Memory = memory });
            await listeners.StartAsync(CancellationToken.None);
            var endPointList = string.Join(' ', endPoints.Select(place => $"{place.Host}:{place.Port}"));
            HostLog.GatewayReady(logger, endPointList);
            SystemdNotification.SendReady(Environment.GetEnvironmentVariable("NOTIFY_SOCKET"), logger);
            await signal.ArrivesBeforeAsync(new TaskCompletionSource().Task);
        }
        catch (IOException failure)
        {
            HostLog.CannotStart(logger, failure.Message);
            return 1;
        }

        log.Flush();
        signal.TerminateProcess();
        return 0;
    }

    /// <summary>Returns the client URLs from SRV records, falling back to the listed endpoints.</summary>
    private static async Task<HostUrl[]> GetEndpointsAsync(FlagValues flags, ILogger logger)
    {
        var domain = flags.Get(GatewayFlags.Domain);
        if (domain.Length == 0)
        {
            return flags.Get(GatewayFlags.Endpoints);
        }

        var trustedCas = flags.Get(GatewayFlags.TrustedCaFile) is { Length: > 0 } file
            ? CertificateFile.ReadServerCas(GatewayFlags.TrustedCaFile.ToString(), file)
            : [];
        var resolver = new SrvResolver(new(), domain, flags.Get(GatewayFlags.ServiceName), logger);
        var found = await new GatewayDiscovery(resolver, domain, trustedCas, logger)
            .FindAsync(isInsecure: flags.Get(GatewayFlags.InsecureDiscovery));
        if (found.Length > 0)
        {
            return found;
        }

        return flags.IsSet(GatewayFlags.Endpoints)
            ? flags.Get(GatewayFlags.Endpoints)
            : throw new IOException(
                $"no endpoints found: {GatewayFlags.Domain} {domain} leads to no member (give {GatewayFlags.Endpoints})");
    }

    /// <summary>Resolves URLs to addresses, so that two names for one address compare equal.</summary>
    private static EndPoint[] Resolve(HostUrl[] urls, Flag flag) =>
        [.. ListenAddress.Group(urls, flag.ToString()).Select(group => group.Key)];

    private static Socket Listen(EndPoint endPoint)
    {
        try
        {
            return ListenSocket.Open(endPoint);
        }
        catch (SocketException failure)
        {
            throw ListenException.CannotBind(endPoint, failure, GatewayFlags.ListenAddress.ToString());
        }
    }

    private static string Help()
    {
        var text = new StringBuilder("start the gateway\n\nUsage:\n  netcd gateway start [flags]\n\nFlags:\n");
        foreach (var flag in GatewayFlags.All)
        {
            text.Append("  ").Append(flag).Append(" '").Append(flag.DefaultText).Append("'\n    ").Append(flag.Help).Append('\n');
        }

        return text.ToString();
    }
}
