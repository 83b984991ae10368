using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.V3.Keys;
using Netcd.GoText;

namespace Netcd.Ctl.V3.Cluster;

/// <summary>The <c>endpoint</c> commands, which query each endpoint separately.</summary>
internal static class EndpointCommands
{
    public static CommandFlag ClusterFlag { get; } = new(FlagKind.Switch, "cluster", "use all endpoints from the cluster member list");

    public static Command Group { get; } = new("endpoint", "Endpoint related commands")
    {
        Arguments = "<subcommand>",
        Flags = [ClusterFlag],
        Subcommands =
        [
            new("health", "Checks the healthiness of endpoints specified in `--endpoints` flag") { Run = HealthAsync },
            new("status", "Prints out the status of endpoints specified in `--endpoints` flag")
            {
                Description = """
                    When --write-out is set to simple, this command prints out comma-separated status lists for each endpoint.
                    The items in the lists are endpoint, ID, version, db size, is leader, is learner, raft term, raft index, raft applied index, errors.
                    """,
                Run = StatusAsync,
            },
            new("hashkv", "Prints the KV history hash for each endpoint in --endpoints")
            {
                Flags = [new(FlagKind.Number, "rev", "maximum revision to hash (default: all revisions)") { AlsoCalled = "revision" }],
                Activity = "waiting for the hashes",
                Run = HashAsync,
            },
        ],
    };

    /// <summary>Logs in, and returns the given endpoints or, with <c>--cluster</c>, the client URLs of all members.</summary>
    public static async Task<IReadOnlyList<string>> EndpointsAsync(V3Session session, bool isCluster)
    {
        var client = await session.ConnectAsync();
        try
        {
            var list = isCluster ? await client.Members.ListAsync(new() { Linearizable = true }) : null;
            return list is null ? session.Target.Endpoints : [.. list.Members.SelectMany(member => member.ClientURLs)];
        }
        catch (NetcdV3Exception failure)
        {
            throw V3Exit.Error(V3Exit.Failure, $"failed to fetch endpoints from etcd cluster member list: {V3Session.Describe(failure)}");
        }
    }

    private static async Task<int> HealthAsync(Invocation call)
    {
        using var session = new V3Session(call, waitsForever: false);
        var endpoints = call.Global.Switch("cluster") || session.Target.Endpoints.Count == 0
            ? await EndpointsAsync(session, isCluster: true)
            : session.Target.Endpoints;
        var all = await Task.WhenAll(endpoints.Select(endpoint => ProbeAsync(session.CreateClient(endpoint), endpoint)));
        session.Output.Print(new V3Report(output =>
        {
            output.Lines(all.Where(one => one.IsHealthy)
                .Select(one => $"{one.Endpoint} is healthy: successfully committed proposal: took = {one.Took}"));
            foreach (var one in all.Where(one => !one.IsHealthy))
            {
                call.Console.Errors.WriteLine($"{one.Endpoint} is unhealthy: failed to commit proposal: {one.Error}");
            }
        })
        {
            Table = new(
                ["endpoint", "health", "took", "error"],
                [.. all.Select(one => (string[])[one.Endpoint, V3Output.Bool(one.IsHealthy), one.Took, one.Error])]),
            Fields = output => Array.ForEach(all, one =>
            {
                output.QuotedField("Endpoint", one.Endpoint);
                output.Field("Health", one.IsHealthy);
                output.Field("Took", one.Took);
                output.Field("Error", one.Error);
                output.Line("");
            }),
            Json = () => all.Select(one => new GoJsonObject().Text("endpoint", one.Endpoint)
                .Always("health", one.IsHealthy).Always("took", one.Took).Text("error", one.Error)),
        });
        return all.All(one => one.IsHealthy) ? ExitCode.Success : throw V3Exit.Error(V3Exit.Failure, "unhealthy cluster");
    }

    /// <summary>A member is healthy if it serves a linearizable read, even with a refusal, and no alarm is raised.</summary>
    private static async Task<Health> ProbeAsync(NetcdV3Client client, string endpoint)
    {
        var (time, error) = (client.Options.Time, "");
        long? start = null;
        try
        {
            await V3Session.LoginAsync(client);
            start = time.GetTimestamp();
            await client.Keys.RangeAsync(new RangeRequest { Key = V3KeyCommands.BytesOf("health") });
        }
        catch (NetcdV3Exception failure)
        {
            error = failure.Message == V3Errors.PermissionDenied ? "" : V3Session.Describe(failure);
        }

        var took = start is null ? "" : GoDuration.Format((long)time.GetElapsedTime(start.Value).TotalNanoseconds);
        try
        {
            if (error.Length == 0 && await client.Maintenance.AlarmAsync(new()) is { Alarms: [_, ..] alarms })
            {
                error = $"Active Alarm(s): {string.Concat(alarms.Select(alarm => $"{MaintenanceCommands.NameOf(alarm.Alarm)} "))}";
            }
        }
        catch (NetcdV3Exception)
        {
            error = "Unable to fetch the alarm list";
        }

        return new Health(endpoint, took, error);
    }

    private static async Task<int> StatusAsync(Invocation call)
    {
        using var session = new V3Session(call, waitsForever: false);
        var (all, failure) = await QueryAsync(call, session, "status", client => client.Maintenance.StatusAsync());
        session.Output.Print(EndpointReports.Of(all, session.Output.IsAtLeast36));
        return failure is null ? ExitCode.Success : V3Exit.Failure;
    }

    private static async Task<int> HashAsync(Invocation call)
    {
        using var session = new V3Session(call, waitsForever: false);
        var request = new HashKVRequest { Revision = call.Flags.Number("rev") };
        var (all, failure) = await QueryAsync(call, session, "hash", client => client.Maintenance.HashKVAsync(request));
        session.Output.Print(EndpointReports.Of(all, session.Output.IsAtLeast36));
        return failure is null ? ExitCode.Success : throw V3Exit.Error(V3Exit.Failure, failure);
    }

    /// <summary>Queries each endpoint in turn. Reports those that fail, and returns the last failure.</summary>
    private static async Task<(List<(string Endpoint, T Response)> Responses, string? Failure)> QueryAsync<T>(
        Invocation call, V3Session session, string subject, Func<NetcdV3Client, Task<T>> query)
    {
        var (responses, last) = (new List<(string, T)>(), default(string));
        foreach (var endpoint in await EndpointsAsync(session, call.Global.Switch("cluster")))
        {
            try
            {
                responses.Add((endpoint, await query(session.CreateClient(endpoint))));
            }
            catch (NetcdV3Exception failure)
            {
                last = V3Session.Describe(failure);
                call.Console.Errors.WriteLine($"Failed to get the {subject} of endpoint {endpoint} ({last})");
            }
        }

        return (responses, last);
    }

    private sealed record Health(string Endpoint, string Took, string Error)
    {
        public bool IsHealthy => Error.Length == 0;
    }
}
