using System.Globalization;
using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Client.Statistics;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>The <c>scrub</c> command: shows when each member last read its files for damage, or has them do it now.</summary>
internal static class ScrubCommand
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(300);

    public static Command Command { get; } = new("scrub", "show when each member last checked its files for damage")
    {
        Arguments = " ",
        IsEtcdctlCommand = false,
        Flags = [new(FlagKind.Switch, "now", "start a pass on every member, and wait for the results")],
        Activity = "waiting for the members",
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        using var cluster = await V2Session.OpenAsync(call);
        var members = await ListAsync(call, cluster);
        await V3Probe.RefuseWrongPasswordAsync(cluster.Options);
        var meter = call.Console.Progress.Current?.BeginPart("their reads", bytes: null);
        var results = await Task.WhenAll(members.Select(member => AskAsync(cluster.Options, member, call.Flags.Switch("now"), meter)));
        foreach (var (member, (report, problem)) in members.Zip(results))
        {
            Print(call, member, report, problem ?? report?.Failure);
        }

        return results.All(static result => result.Report is { Damage: [], Failure: null }) ? ExitCode.Success : ExitCode.ClusterNotHealthy;
    }

    private static async Task<IReadOnlyList<ClusterMember>> ListAsync(Invocation call, V2Session cluster)
    {
        try
        {
            return await cluster.Client.Members.ListAsync();
        }
        catch (NetcdException problem)
        {
            var seed = GrpcPort.IsHttpMissing(problem) ? await V3MemberList.ReadAsync(cluster.Options) : null;
            return seed?.Members ?? throw FailureMessages.ErrorOf(call, problem);
        }
    }

    private static async Task<(ScrubReport? Report, string? Problem)> AskAsync(
        NetcdClientOptions options, ClusterMember member, bool isNow, ProgressMeter? meter)
    {
        if (member.Endpoints.Count == 0)
        {
            return (null, "it has never started");
        }

        try
        {
            try
            {
                return (await AskAsync(options with { Endpoints = [.. member.Endpoints] }, isNow, meter), null);
            }
            catch (NetcdException problem) when (GrpcPort.IsHttpMissing(problem))
            {
                if (await HttpPort.FindAsync(options, member) is not { } http)
                {
                    throw;
                }

                return (await AskAsync(options with { Endpoints = [http] }, isNow, meter), null);
            }
        }
        catch (NetcdException problem)
        {
            return (null, problem.Message);
        }
    }

    private static async Task<ScrubReport> AskAsync(NetcdClientOptions options, bool isNow, ProgressMeter? meter)
    {
        using var client = new NetcdClient(options);
        var report = await (isNow ? client.Statistics.StartScrubAsync() : client.Statistics.GetScrubAsync());
        while (isNow && report.IsRunning)
        {
            await Task.Delay(PollInterval);
            var readBytes = report.ReadBytes;
            report = await client.Statistics.GetScrubAsync();
            meter?.Add(Math.Max(0, report.ReadBytes - readBytes));
        }

        return report;
    }

    private static void Print(Invocation call, ClusterMember member, ScrubReport? report, string? problem)
    {
        var end = report?.LastEnd?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        var state = report is null ? "no report"
            : (end is null ? "no pass has ended yet" : $"the last pass ended at {end}")
                + (report.IsRunning ? $"; one is running, and has read {report.ReadBytes} bytes" : "");
        string[] details = [.. report?.Damage ?? [], .. problem is null ? [] : new[] { problem }];
        ResultPrinter.Print(call, $"{member.Name} ({member.Id}): {state}{string.Concat(details.Select(line => $"\n  {line}"))}", json =>
        {
            json.WriteString("id", member.Id);
            json.WriteString("name", member.Name);
            json.WriteBoolean("running", report?.IsRunning ?? false);
            json.WriteNumber("readBytes", report?.ReadBytes ?? 0);
            json.WriteString("lastEnd", end);
            json.WriteTexts("damage", report?.Damage ?? []);
            json.WriteString("problem", problem);
        });
    }
}
