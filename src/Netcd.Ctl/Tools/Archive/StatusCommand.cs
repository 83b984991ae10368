using System.Text.Json;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Findings;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Archive;

/// <summary><c>archive status</c>: whether the backup is current and verified. It needs no cluster.</summary>
internal static class StatusCommand
{
    public static Task<int> RunAsync(Invocation call) => ArchiveSession.RunAsync(call, session =>
    {
        var state = BackupState.Read(session, call.Clock.GetUtcNow());
        var (bytes, faults) = (session.Store.MeasureBytes(state.Chain), state.FindFaults().ToList());
        ResultPrinter.Print(call, string.Join('\n', Describe(state, bytes, faults)), json => Write(json, state, bytes, faults));
        return Task.FromResult(faults is [] ? ExitCode.Success : ExitCode.ClusterNotHealthy);
    });

    /// <summary>The same for <c>doctor</c>, for which a backup that cannot be read is one more finding.</summary>
    /// <param name="call">The command.</param>
    /// <param name="checkOwner">Finds out whether the last span is that of the cluster.</param>
    public static async Task<IEnumerable<Finding>> DiagnoseAsync(Invocation call, Func<ArchiveSpan, IEnumerable<Finding>> checkOwner)
    {
        List<Finding> findings = [];
        try
        {
            await ArchiveSession.RunAsync(call, session =>
            {
                var state = BackupState.Read(session, call.Clock.GetUtcNow());
                findings.AddRange(state.FindFaults().Concat(checkOwner(state.Spans[^1])).DefaultIfEmpty(new Finding(
                    FindingLevel.Good, $"The backup of cluster {state.Chain.Cluster:x} at --backup-url is current and verified")));
                return Task.FromResult(ExitCode.Success);
            });
        }
        catch (CommandException problem)
        {
            var reason = problem.Message.Replace("Error:  ", "", StringComparison.Ordinal).TrimEnd('.');
            findings.Add(new Finding(FindingLevel.Fault, $"The backup cannot be read: {reason}"));
        }

        return findings;
    }

    private static IEnumerable<string> Describe(BackupState state, long bytes, List<Finding> faults) =>
    [
        $"cluster:   {state.Chain.Cluster:x}, history {state.Chain.TimelineId}",
        $"restores:  {(state.Restores is var (from, to) ? $"from {from} to {to}, {state.AgeOf(to.Time)}" : "nothing")}",
        .. state.Gaps.Select(static gap => $"gap:       from {gap.From} to {gap.To}").DefaultIfEmpty("gaps:      none"),
        .. LossesOf(state).Take(BackupState.LossesShown).Select(static loss => $"lost:      {loss}"),
        .. LossesOf(state).Count - BackupState.LossesShown is > 0 and var more ? [$"lost:      {more} more"] : Array.Empty<string>(),
        .. state.Kept.Select(static point => $"kept:      {point}"),
        $"users:     {(state.UsersTime is { } time ? $"as of {state.AgeOf(time)}" : "of unknown age")}",
        $"size:      {V3Output.Size(bytes)}",
        "encrypted: " + state.ClearBases switch
        {
            null => "no",
            0 => "yes",
            { } count => $"yes, except for {Pluralizer.Of(count, "earlier base", "earlier bases")}",
        },
        "verified:  " + (state.Verification is not { } last ? "never"
            : $"{(last.HasFailed ? "failed " : "")}{state.AgeOf(last.Time)}, in {Durations.Describe(last.Duration)}, "
                + (last.IsByAgent ? "by the agent against etcd" : "by archive verify")),
        .. faults.Select(static fault => $"FAULT: {fault.Text}. {fault.Advice} See {fault.Runbook}.")
            .DefaultIfEmpty("The backup is current and verified."),
    ];

    private static IReadOnlyList<string> LossesOf(BackupState state) => state.Integrity?.Losses ?? [];

    private static void Write(Utf8JsonWriter json, BackupState state, long bytes, List<Finding> faults)
    {
        json.WriteString("cluster", $"{state.Chain.Cluster:x}");
        json.WriteString("history", state.Chain.TimelineId);
        json.WriteBoolean("isCurrent", state.IsCurrent);
        json.WriteBoolean("isVerified", state.IsVerified);
        json.WriteBoolean("isEncrypted", state.ClearBases is not null);
        json.WriteNumber("clearBases", state.ClearBases ?? state.Spans.Sum(static span => span.Bases.Count) + state.Kept.Count);
        if (state.Restores is var (first, end))
        {
            ArchiveCommands.WritePeriod(json, first, end);
        }

        json.WriteTexts("lost", LossesOf(state));
        json.WriteStartArray("gaps");
        foreach (var (from, to) in state.Gaps)
        {
            json.WriteStartObject();
            ArchiveCommands.WritePeriod(json, from, to);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteStartArray("kept");
        foreach (var point in state.Kept)
        {
            json.WriteStartObject();
            point.Write(json);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteString("usersTime", state.UsersTime is { } time ? TextOf(time) : null);
        json.WriteNumber("bytes", bytes);
        if (state.Verification is { } last)
        {
            json.WriteStartObject("verification");
            json.WriteString("time", TextOf(last.Time));
            json.WriteNumber("seconds", last.Duration.TotalSeconds);
            json.WriteBoolean("isByAgent", last.IsByAgent);
            json.WriteString("fault", last.Fault);
            json.WriteEndObject();
        }

        json.WriteTexts("faults", faults.Select(static fault => fault.Text));

        static string TextOf(DateTimeOffset time) => new ArchivePoint { TimeMs = time.ToUnixTimeMilliseconds() }.TimeText;
    }
}
