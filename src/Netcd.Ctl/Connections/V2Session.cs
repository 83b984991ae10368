using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Client.Members;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Connections;

/// <summary>A client for the cluster that the flags specify, and the command's total timeout.</summary>
internal sealed class V2Session : IDisposable
{
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(24); // The limit of the system's timers.

    private readonly Invocation _call;
    private readonly CancellationTokenSource _totalTimeout;
    private Uri[]? _grpcEndpoints;

    private V2Session(Invocation call, NetcdClientOptions options)
    {
        _call = call;
        Options = options;
        Client = new NetcdClient(options);
        _totalTimeout = new CancellationTokenSource(TotalTimeout(call), call.Clock);
    }

    public NetcdClient Client { get; }

    /// <summary>The options from the flags, for further clients.</summary>
    public NetcdClientOptions Options { get; }

    /// <summary>The options for v3 requests. Their endpoints differ from the client's if HTTP has ports of its own.</summary>
    public NetcdClientOptions V3Options => Options with { Endpoints = _grpcEndpoints ?? Client.Endpoints };

    /// <summary>Canceled when <c>--total-timeout</c> expires.</summary>
    public CancellationToken TimeoutToken => _totalTimeout.Token;

    /// <summary>
    /// Creates a client and switches it to the URLs that the members advertise, unless <c>--no-sync</c> or a Unix socket is given.
    /// </summary>
    public static Task<V2Session> OpenAsync(Invocation call) => OpenAsync(call, OptionsOf(call));

    /// <summary>The same with the options that the command has already, so that it prompts for a password only once.</summary>
    public static async Task<V2Session> OpenAsync(Invocation call, NetcdClientOptions options)
    {
        var cluster = new V2Session(call, options);
        try
        {
            // A user who specifies a Unix socket may have no other route to the member.
            if (!call.Global.Switch("no-sync") && cluster.Client.Endpoints.All(endpoint => endpoint.Scheme is "http" or "https"))
            {
                await cluster.SyncAsync();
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

    /// <summary>Creates a client that keeps the URLs it was given.</summary>
    public static V2Session OpenWithoutSync(Invocation call) => new(call, OptionsOf(call));

    /// <summary>Creates such a client without a login, and so without a prompt for its password. It prints no requests.</summary>
    public static V2Session OpenAsGuest(Invocation call) => new(call, GuestOptionsOf(call) with { Wrap = null });

    /// <summary>Builds the client options from the flags. To reach a single member, replace the endpoints.</summary>
    public static NetcdClientOptions OptionsOf(Invocation call)
    {
        var options = GuestOptionsOf(call);
        return Credentials.OfCommand(call) is (var name, var password) ? options with { UserName = name, Password = password } : options;
    }

    /// <summary>Returns the timeout for one member: <c>--timeout</c>.</summary>
    public static TimeSpan TimeoutOf(Invocation call) =>
        call.Global.Duration("timeout") is { Ticks: > 0 } given && given < MaxTimeout ? given : MaxTimeout;

    /// <summary>Waits for user input with <c>--total-timeout</c> suspended, then restarts the timeout.</summary>
    public T WaitForUser<T>(Func<T> read)
    {
        _totalTimeout.CancelAfter(Timeout.InfiniteTimeSpan);
        var input = read();
        _totalTimeout.CancelAfter(TotalTimeout(_call));
        return input;
    }

    /// <summary>Sends a request on keys within <c>--total-timeout</c>.</summary>
    /// <exception cref="CommandException">It has failed.</exception>
    public async Task<T> SendAsync<T>(Func<KeysClient, CancellationToken, Task<T>> send)
    {
        try
        {
            return await send(Client.Keys, TimeoutToken);
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            throw FailureMessages.ErrorOf(_call, problem);
        }
    }

    public void Dispose()
    {
        _totalTimeout.Dispose();
        Client.Dispose();
    }

    private IEnumerable<string> Endpoints => Client.Endpoints.Select(endpoint => endpoint.OriginalString);

    private static NetcdClientOptions GuestOptionsOf(Invocation call)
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
        return CertificateFlags.AddTo(options, call);
    }

    private static TimeSpan TotalTimeout(Invocation call) =>
        TimeSpan.FromTicks(Math.Clamp(call.Global.Duration("total-timeout").Ticks, 0, MaxTimeout.Ticks));

    private async Task SyncAsync()
    {
        Debug($"start to sync cluster using endpoints({string.Join(',', Endpoints)})");
        try
        {
            var members = await Client.Members.ListAsync(TimeoutToken);
            var self = await FindSelfAsync(members);
            Uri[] advertised = [.. members.OrderBy(member => member.Id != self).SelectMany(member => member.Endpoints)];
            if (advertised.Length == 0)
            {
                throw new CommandException(
                    ExitCode.ServerError,
                    "etcd cluster has no published client endpoints.\n" +
                    $"Try '--no-sync' if you want to access non-published client endpoints({string.Join(',', Endpoints)}).\n" +
                    "Error:  client: no endpoints available");
            }

            await SwitchToAsync(advertised);
        }
        catch (Exception problem) when (FailureMessages.IsFinal(problem))
        {
            throw new CommandException(ExitCode.BadConnection, FailureMessages.Describe(_call, problem), problem);
        }
        catch (NetcdException problem)
        {
            // A member responded, if only with an error. The command itself will report it.
            await ExplainMissingV2Async(problem);
        }

        Debug($"got endpoints({string.Join(',', Endpoints)}) after sync");
    }

    /// <summary>
    /// Returns the ID of the member that responded, unless its URL identifies it. It goes first, since others may serve no v2.
    /// </summary>
    private async Task<string?> FindSelfAsync(IReadOnlyList<ClusterMember> members)
    {
        if (members.Count == 1 || members.Any(member => member.Endpoints.Contains(Client.Endpoints[0])))
        {
            return null;
        }

        try
        {
            using var client = new NetcdClient(Options with { Endpoints = [Client.Endpoints[0]], Wrap = null });
            return (await client.Statistics.GetSelfAsync(TimeoutToken)).Id;
        }
        catch (NetcdException)
        {
            return null;
        }
    }

    /// <summary>Switches to the advertised URLs, unless they serve only gRPC.</summary>
    private async Task SwitchToAsync(Uri[] advertised)
    {
        var given = Client.Endpoints;
        Client.Endpoints = advertised;
        if (given.Any(endpoint => advertised.Any(url => url.Port == endpoint.Port)))
        {
            return; // The usual case costs no request.
        }

        try
        {
            using var client = new NetcdClient(Options with { Endpoints = advertised, Wrap = null });
            await client.Statistics.GetVersionAsync(TimeoutToken);
        }
        catch (NetcdException problem)
        {
            if (GrpcPort.IsHttpMissing(problem))
            {
                (Client.Endpoints, _grpcEndpoints) = (given, advertised);
            }
        }
    }

    /// <summary>The error of a v2 command would only say "404 page not found".</summary>
    private async Task ExplainMissingV2Async(NetcdException problem)
    {
        if (!_call.IsEtcdctl && _call.IsEtcdctlCommand && await GrpcPort.ProbeAsync(Options with { UserName = null }, problem) is not null)
        {
            _call.Console.Errors.WriteLine(
                "Note: This command uses the v2 API, but the endpoint serves only v3. Set ETCDCTL_API=3 and use a v3 command. If the "
                    + "member has --listen-client-http-urls, v2 may be served there.");
        }
    }

    private void Debug(string line)
    {
        if (_call.Global.Switch("debug"))
        {
            _call.Console.Errors.WriteLine(line);
        }
    }
}
