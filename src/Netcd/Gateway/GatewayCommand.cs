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
using Netcd.Tls;

namespace Netcd.Gateway;

/// <summary><c>netcd gateway start</c>: one address before all members of a cluster, for connections of any kind.</summary>
internal static class GatewayCommand
{
    /// <summary>Runs until a signal ends it.</summary>
    /// <param name="arguments">What follows "gateway".</param>
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var parsed = new FlagSet(GatewayFlags.All).Parse([.. arguments.Skip(1)]);
        if (arguments is not ["start", ..] || parsed.HelpIsWanted)
        {
            return await StandardStream.PrintAsync(Help());
        }

        string[] problems = [.. parsed.Problems, .. parsed.Positional.Select(word => $"'{word}' is not a valid flag (remove it)")];
        if (problems.Length > 0)
        {
            await using var stderr = StandardStream.TextTo(StandardStream.Error());
            await stderr.WriteAsync(string.Concat(problems.Select(problem => problem + "\n")));
            return 1;
        }

        return await ServeAsync(new FlagValues(parsed, new ParsedEnvironment()));
    }

    private static async Task<int> ServeAsync(FlagValues flags)
    {
        using var log = LogOutputs.Open("default", "--log-outputs", isZap: false);
        using var loggers = new EtcdLoggerFactory(log, new LogLevels(EtcdLevel.Info), TimeProvider.System);
        using var signal = new TerminationSignal(log.Flush, loggers.CreateLogger("osutil"));
        using var hangUp = SystemSignal.Handle(
            SystemSignal.HangUp, static context => context.Cancel = true); // logrotate sends it to all that is called netcd.
        var logger = loggers.CreateLogger("tcpproxy");
        try
        {
            var urls = await MembersAsync(flags, logger);
            var own = Placed(flags.Get(GatewayFlags.ListenAddress), GatewayFlags.ListenAddress)[0];
            if (Placed(urls, GatewayFlags.Endpoints).Contains(own))
            {
                throw new IOException($"{GatewayFlags.Endpoints} has {own}, where the gateway itself listens (give client ports of members)");
            }

            var places = urls.Select(url => new DnsEndPoint(url.Host, url.Port)).ToArray();
            var remotes = new Remotes(places, flags.Get(GatewayFlags.RetryDelay), TimeProvider.System, logger);
            await using var listeners = new HttpListeners(PortLimits.ForOpenFiles(FileDescriptors.Limit).ForProxy().Clients, loggers);
            listeners.Add(Listen(own), new GatewayConnection(remotes));
            await listeners.StartAsync(CancellationToken.None);
            var shown = string.Join(' ', places.Select(place => $"{place.Host}:{place.Port}"));
            Log.GatewayReady(logger, shown);
            SystemdNotification.SendReady(Environment.GetEnvironmentVariable("NOTIFY_SOCKET"), logger);
            await signal.ComesBeforeAsync(new TaskCompletionSource().Task);
        }
        catch (IOException failure)
        {
            Log.CannotStart(logger, failure.Message);
            return 1;
        }

        log.Flush();
        signal.EndProcess();
        return 0;
    }

    /// <summary>The client ports that SRV records lead to, or else those that are listed.</summary>
    private static async Task<HostUrl[]> MembersAsync(FlagValues flags, ILogger logger)
    {
        var domain = flags.Get(GatewayFlags.Domain);
        if (domain.Length == 0)
        {
            return flags.Get(GatewayFlags.Endpoints);
        }

        var authorities = flags.Get(GatewayFlags.TrustedCaFile) is { Length: > 0 } file
            ? CertificateFile.Read(GatewayFlags.TrustedCaFile.ToString(), file)
            : [];
        var records = new ServiceRecords(ServiceRecords.Resolver(), domain, flags.Get(GatewayFlags.ServiceName), logger);
        var found = await new DiscoveredMembers(records, domain, authorities, logger)
            .FindAsync(takesAnybody: flags.Get(GatewayFlags.InsecureDiscovery));
        if (found.Length > 0)
        {
            return found;
        }

        return flags.IsSet(GatewayFlags.Endpoints)
            ? flags.Get(GatewayFlags.Endpoints)
            : throw new IOException($"no endpoints found: {GatewayFlags.Domain} {domain} leads to no member (give {GatewayFlags.Endpoints})");
    }

    /// <summary>Where they are, so that two names of one place are seen as such.</summary>
    private static EndPoint[] Placed(HostUrl[] urls, Flag flag) =>
        [.. ListenAddress.Group(urls, flag.ToString()).Select(place => place.Key)];

    private static Socket Listen(EndPoint place)
    {
        try
        {
            return ListenSocket.Open(place);
        }
        catch (SocketException failure)
        {
            throw ListenException.CannotBind(place, failure, GatewayFlags.ListenAddress.ToString());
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
