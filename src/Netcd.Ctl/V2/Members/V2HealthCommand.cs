using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.V2.Members;

/// <summary>The <c>cluster-health</c> command, which checks the health of each member.</summary>
internal static class V2HealthCommand
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    public static Command Command { get; } = new("cluster-health", "check the health of the etcd cluster")
    {
        Arguments = " ",
        Flags = [new(FlagKind.Switch, "forever, f", "forever check the health every 10 second until CTRL+C")],
        Run = RunAsync,
    };

    /// <summary><c>endpoint health</c> over <c>/health</c>, so that it also works at a proxy and without the v3 API.</summary>
    public static Command EndpointGroup { get; } = new("endpoint", "check the health of individual endpoints")
    {
        IsEtcdctlCommand = false,
        Subcommands = [new("health", "check the health of each endpoint")
        {
            Arguments = " ",
            IsEtcdctlCommand = false,
            Run = CheckEndpointsAsync,
        }],
    };

    private static async Task<int> CheckEndpointsAsync(Invocation call)
    {
        var options = V2Session.OptionsOf(call);
        var results = new List<(string Endpoint, string? Problem)>();
        foreach (var endpoint in EndpointList.IsGiven(call) ? options.Endpoints : options.Endpoints.Take(1))
        {
            results.Add((endpoint.OriginalString, await ProblemOfAsync(options with { Endpoints = [endpoint] })));
        }

        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, json => json.WriteObjects("endpoints", results, result =>
            {
                json.WriteString("endpoint", result.Endpoint);
                json.WriteBoolean("isHealthy", result.Problem is null);
                json.WriteString("problem", result.Problem ?? "");
            }));
        }

        foreach (var (endpoint, problem) in results)
        {
            PrintText(call, problem is null ? $"{endpoint} is healthy" : $"{endpoint} is unhealthy: {problem}");
        }

        // etcdctl's v3 commands exit with 1.
        return results.TrueForAll(result => result.Problem is null) ? ExitCode.Success : ExitCode.BadArguments;
    }

    /// <summary>Returns why the endpoint is unhealthy, or null if it is healthy.</summary>
    private static async Task<string?> ProblemOfAsync(NetcdClientOptions options)
    {
        try
        {
            return await CheckAsync(options, countsAlarms: false) ? null : "it does not take writes";
        }
        catch (NetcdException failure)
        {
            return ReasonOf(failure);
        }
    }

    /// <summary>Asks one endpoint for <c>/health</c>, or over gRPC if it serves only that.</summary>
    private static async Task<bool> CheckAsync(NetcdClientOptions options, bool countsAlarms)
    {
        try
        {
            using var client = new NetcdClient(options);
            return await (countsAlarms ? client.Statistics.IsHealthyAndAlarmFreeAsync() : client.Statistics.IsHealthyAsync());
        }
        catch (NetcdException problem)
        {
            if (await GrpcPort.ProbeAsync(options, problem) is not { } port)
            {
                throw;
            }

            return countsAlarms ? port.IsHealthyAndAlarmFree : port.IsHealthy;
        }
    }

    private static async Task<int> RunAsync(Invocation call)
    {
        using var interrupted = new CtrlCHandler();
        var options = OptionsOf(call);
        var members = await ListAsync(call);
        while (true)
        {
            var states = new List<(ClusterMember Member, bool IsHealthy)>();
            foreach (var member in members)
            {
                states.Add((member, await IsHealthyAsync(call, options, member)));
            }

            var allHealthy = states.All(state => state.IsHealthy);
            var verdict = allHealthy ? "healthy" : states.Any(state => state.IsHealthy) ? "degraded" : "unavailable";
            if (call.WantsJson)
            {
                JsonLine.Print(call.Console.Output, json =>
                {
                    json.WriteString("cluster", verdict);
                    json.WriteObjects("members", states, state =>
                    {
                        json.WriteString("id", state.Member.Id);
                        json.WriteString("name", state.Member.Name);
                        json.WriteBoolean("isHealthy", state.IsHealthy);
                    });
                });
            }

            PrintText(call, $"cluster is {verdict}");
            if (!call.Flags.Switch("forever"))
            {
                return allHealthy ? ExitCode.Success : ExitCode.ClusterNotHealthy;
            }

            PrintText(call, "\nnext check after 10 second...\n");
            await call.Console.Output.FlushAsync(CancellationToken.None);
            try
            {
                await Task.Delay(CheckInterval, interrupted.Token);
            }
            catch (OperationCanceledException)
            {
                return ExitCode.Success;
            }
        }
    }

    /// <summary>Builds the client options. For unusable files, etcdctl's exit code here differs from that of its other commands.</summary>
    private static NetcdClientOptions OptionsOf(Invocation call)
    {
        try
        {
            return V2Session.OptionsOf(call);
        }
        catch (CommandException unusable)
        {
            throw CommandException.Error(ExitCode.ServerError, unusable.Message);
        }
    }

    /// <summary>Prints a line of text, unless the output is JSON, which is printed as one document.</summary>
    private static void PrintText(Invocation call, string line)
    {
        if (!call.WantsJson)
        {
            call.Console.Output.WriteLine(line);
        }
    }

    private static async Task<IReadOnlyList<ClusterMember>> ListAsync(Invocation call)
    {
        using var cluster = V2Session.OpenWithoutSync(call);
        try
        {
            return await cluster.Client.Members.ListAsync(cluster.TimeoutToken);
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            PrintText(call, "cluster may be unhealthy: failed to list members");
            throw FailureMessages.ErrorOf(call, problem);
        }
    }

    private static async Task<bool> IsHealthyAsync(Invocation call, NetcdClientOptions options, ClusterMember member)
    {
        if (member.ClientUrls.Count == 0)
        {
            PrintText(call, $"member {member.Id} is unreachable: no available published client urls");
            return false;
        }

        foreach (var url in member.ClientUrls)
        {
            try
            {
                var isHealthy = await CheckAsync(options with { Endpoints = [new Uri(url)] }, countsAlarms: true);
                PrintText(call, isHealthy
                    ? $"member {member.Id} is healthy: got healthy result from {url}"
                    : $"member {member.Id} is unhealthy: got unhealthy result from {url}");
                return isHealthy;
            }
            catch (NetcdException problem)
            {
                PrintText(call, $"failed to check the health of member {member.Id} on {url}: Get \"{url}/health\": {ReasonOf(problem)}");
            }
        }

        PrintText(call, $"member {member.Id} is unreachable: [{string.Join(' ', member.ClientUrls)}] are all unreachable");
        return false;
    }

    private static string ReasonOf(NetcdException problem) =>
        problem is ClusterUnavailableException unavailable ? FailureMessages.Cause(unavailable.Failures[^1]) : problem.Message;
}
