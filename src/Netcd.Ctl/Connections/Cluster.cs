using Netcd.Client;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Connections;

/// <summary>A client for the cluster that the flags name, and the time that a command may take.</summary>
internal sealed class Cluster : IDisposable
{
    private static readonly TimeSpan Endless = TimeSpan.FromDays(24); // The system's timers have no more.

    private readonly Invocation _call;
    private readonly CancellationTokenSource _patience;

    private Cluster(Invocation call, NetcdClient client)
    {
        _call = call;
        Client = client;
        _patience = new CancellationTokenSource(TotalTimeout(call));
    }

    public NetcdClient Client { get; }

    /// <summary>Ends with the time of <c>--total-timeout</c>.</summary>
    public CancellationToken Patience => _patience.Token;

    /// <summary>Makes a client, and lets it go on with the URLs that the members advertise, unless <c>--no-sync</c> or a socket file is given.</summary>
    public static async Task<Cluster> OpenAsync(Invocation call)
    {
        var cluster = OpenWithoutSync(call);
        try
        {
            // A user who names a socket file may have no other way to the member.
            if (!call.Global.Switch("no-sync") && cluster.Client.Endpoints.All(endpoint => endpoint.Scheme is "http" or "https"))
            {
                await cluster.SyncAsync().ConfigureAwait(false);
            }

            cluster.Debug($"Cluster-Endpoints: {string.Join(", ", cluster.Endpoints)}");
            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    /// <summary>Makes a client that stays with the URLs it was given.</summary>
    public static Cluster OpenWithoutSync(Invocation call) => new(call, new NetcdClient(OptionsOf(call)));

    /// <summary>How members are reached, without the endpoints: for a client of one member.</summary>
    public static NetcdClientOptions OptionsOf(Invocation call)
    {
        var timeout = TimeoutOf(call);
        var options = new NetcdClientOptions
        {
            Endpoints = EndpointList.Of(call),
            RequestTimeout = timeout,
            ConnectTimeout = timeout,
            Proxy = EnvironmentProxy.Find(call),
            Wrap = call.Global.Switch("debug") ? sockets => new CurlPrinter(sockets, call.Console.Errors) : null,
        };
        options = CertificateFlags.AddTo(options, call);
        return Credentials.OfCommand(call) is (var name, var password) ? options with { UserName = name, Password = password } : options;
    }

    /// <summary>How long one member may take: <c>--timeout</c>.</summary>
    public static TimeSpan TimeoutOf(Invocation call) =>
        call.Global.Duration("timeout") is { Ticks: > 0 } given && given < Endless ? given : Endless;

    public void Dispose()
    {
        _patience.Dispose();
        Client.Dispose();
    }

    private IEnumerable<string> Endpoints => Client.Endpoints.Select(endpoint => endpoint.OriginalString);

    private static TimeSpan TotalTimeout(Invocation call) =>
        TimeSpan.FromTicks(Math.Clamp(call.Global.Duration("total-timeout").Ticks, 0, Endless.Ticks));

    private async Task SyncAsync()
    {
        Debug($"start to sync cluster using endpoints({string.Join(',', Endpoints)})");
        try
        {
            var members = await Client.Members.ListAsync(Patience).ConfigureAwait(false);
            Uri[] advertised = [.. members.SelectMany(member => member.Endpoints)];
            if (advertised.Length == 0)
            {
                throw new CommandException(
                    ExitCode.ServerError,
                    "etcd cluster has no published client endpoints.\n" +
                    $"Try '--no-sync' if you want to access non-published client endpoints({string.Join(',', Endpoints)}).\n" +
                    "Error:  client: no endpoints available");
            }

            Client.Endpoints = advertised;
        }
        catch (Exception problem) when (Failure.IsFinal(problem))
        {
            throw new CommandException(ExitCode.BadConnection, Failure.Describe(_call, problem));
        }
        catch (NetcdException)
        {
            // Somebody is there, if only to refuse: the command itself will show it.
        }

        Debug($"got endpoints({string.Join(',', Endpoints)}) after sync");
    }

    private void Debug(string line)
    {
        if (_call.Global.Switch("debug"))
        {
            _call.Console.Errors.WriteLine(line);
        }
    }
}
