using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Members;

/// <summary><c>cluster-health</c>: asks each member how it is.</summary>
internal static class HealthCommand
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    public static Command Command { get; } = new("cluster-health", "check the health of the etcd cluster")
    {
        Arguments = " ",
        Flags = [new(FlagKind.Switch, "forever, f", "forever check the health every 10 second until CTRL+C")],
        Run = RunAsync,
    };

    /// <summary>Of etcdctl's v3 commands, the one that health checks in published compose files and manifests call.</summary>
    public static Command OfEndpoints { get; } = new("endpoint", "health of the endpoints themselves")
    {
        IsOfEtcdctl = false,
        Commands = [new("health", "check the health of each endpoint") { Arguments = " ", IsOfEtcdctl = false, Run = AskEndpointsAsync }],
    };

    private static async Task<int> AskEndpointsAsync(Invocation call)
    {
        var options = Cluster.OptionsOf(call);
        var answers = new List<(string Endpoint, string? Problem)>();
        foreach (var endpoint in EndpointList.IsGiven(call) ? options.Endpoints : options.Endpoints.Take(1))
        {
            answers.Add((endpoint.OriginalString, await ProblemOfAsync(options with { Endpoints = [endpoint] }).ConfigureAwait(false)));
        }

        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, json => json.WriteObjects("endpoints", answers, answer =>
            {
                json.WriteString("endpoint", answer.Endpoint);
                json.WriteBoolean("isHealthy", answer.Problem is null);
                json.WriteString("problem", answer.Problem ?? "");
            }));
        }

        foreach (var (endpoint, problem) in answers)
        {
            Say(call, problem is null ? $"{endpoint} is healthy" : $"{endpoint} is unhealthy: {problem}");
        }

        return answers.TrueForAll(answer => answer.Problem is null) ? ExitCode.Done : ExitCode.BadArguments; // Etcdctl's v3 commands end with 1.
    }

    /// <summary>Null where all is well.</summary>
    private static async Task<string?> ProblemOfAsync(NetcdClientOptions options)
    {
        try
        {
            using var client = new NetcdClient(options);
            return await client.Statistics.IsHealthyAsync().ConfigureAwait(false) ? null : "it does not take writes";
        }
        catch (NetcdException failure)
        {
            return ReasonOf(failure);
        }
    }

    private static async Task<int> RunAsync(Invocation call)
    {
        using var interrupted = new Interruption();
        var options = OptionsOf(call);
        var members = await ListAsync(call).ConfigureAwait(false);
        while (true)
        {
            var states = new List<(ClusterMember Member, bool IsHealthy)>();
            foreach (var member in members)
            {
                states.Add((member, await IsHealthyAsync(call, options, member).ConfigureAwait(false)));
            }

            var isWhole = states.All(state => state.IsHealthy);
            var verdict = isWhole ? "healthy" : states.Any(state => state.IsHealthy) ? "degraded" : "unavailable";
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

            Say(call, $"cluster is {verdict}");
            if (!call.Flags.Switch("forever"))
            {
                return isWhole ? ExitCode.Done : ExitCode.ClusterNotHealthy;
            }

            Say(call, "\nnext check after 10 second...\n");
            await call.Console.Output.FlushAsync(CancellationToken.None).ConfigureAwait(false);
            try
            {
                await Task.Delay(Pause, interrupted.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                return ExitCode.Done;
            }
        }
    }

    /// <summary>etcdctl has another exit code for files that can't be used here than elsewhere.</summary>
    private static NetcdClientOptions OptionsOf(Invocation call)
    {
        try
        {
            return Cluster.OptionsOf(call);
        }
        catch (CommandException unusable)
        {
            throw new CommandException(ExitCode.ServerError, $"Error:  {unusable.Message}");
        }
    }

    /// <summary>Tells it to a person; a program gets it as JSON in one piece.</summary>
    private static void Say(Invocation call, string line)
    {
        if (!call.WantsJson)
        {
            call.Console.Output.WriteLine(line);
        }
    }

    private static async Task<IReadOnlyList<ClusterMember>> ListAsync(Invocation call)
    {
        using var cluster = Cluster.OpenWithoutSync(call);
        try
        {
            return await cluster.Client.Members.ListAsync(cluster.Patience).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            Say(call, "cluster may be unhealthy: failed to list members");
            throw new CommandException(ExitCode.ServerError, Failure.Describe(call, problem));
        }
    }

    private static async Task<bool> IsHealthyAsync(Invocation call, NetcdClientOptions options, ClusterMember member)
    {
        if (member.ClientUrls.Count == 0)
        {
            Say(call, $"member {member.Id} is unreachable: no available published client urls");
            return false;
        }

        foreach (var url in member.ClientUrls)
        {
            try
            {
                using var client = new NetcdClient(options with { Endpoints = [new Uri(url)] });
                var isHealthy = await client.Statistics.IsHealthyAndAlarmFreeAsync().ConfigureAwait(false);
                Say(call, isHealthy
                    ? $"member {member.Id} is healthy: got healthy result from {url}"
                    : $"member {member.Id} is unhealthy: got unhealthy result from {url}");
                return isHealthy;
            }
            catch (NetcdException problem)
            {
                Say(call, $"failed to check the health of member {member.Id} on {url}: Get \"{url}/health\": {ReasonOf(problem)}");
            }
        }

        Say(call, $"member {member.Id} is unreachable: [{string.Join(' ', member.ClientUrls)}] are all unreachable");
        return false;
    }

    private static string ReasonOf(NetcdException problem) =>
        problem is ClusterUnavailableException none ? Failure.Cause(none.Failures[^1]) : problem.Message;
}
