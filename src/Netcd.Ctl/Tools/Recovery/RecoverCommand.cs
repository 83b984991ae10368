using System.Text.Json;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Archive;
using Netcd.Disk;
using Netcd.Disk.Reading;
using Netcd.Server.Backup;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>
/// The <c>recover</c> command: compares what is left of a stopped cluster, and prints how to recover it. It changes nothing.
/// </summary>
internal static class RecoverCommand
{
    private const string WalDirectoryHint = "A member with a --wal-dir needs --data-dir and --wal-dir here.";

    public static async Task<int> RunAsync(Invocation call)
    {
        var own = SourceDirectory.Optional(call, "data-dir") is null ? null : SourceDirectory.Of(call);
        if (call.Flags.Switch("report"))
        {
            var copy = own is not null && call.Arguments.Count == 0
                ? await ExamineAsync(call, own)
                : throw CommandException.Usage("--report needs only --data-dir");
            call.Console.Output.WriteLine(copy?.ToReport() ?? throw CommandException.Usage("leave this member out"));
            return ExitCode.Success;
        }

        var given = new List<SurvivingCopy?>();
        foreach (var path in call.Arguments)
        {
            given.Add(await LoadAsync(call, path));
        }

        var copies = WithDistinctNames([.. given.Append(own is null ? null : await ExamineAsync(call, own)).OfType<SurvivingCopy>()]);
        RequireDistinctMembers(copies);
        ArchiveFlags.ApplyVariables(call);
        var backup = SourceDirectory.Optional(call, "backup-url") is null ? SurvivingBackup.None : await ReadBackupAsync(call, copies);
        List<SurvivingCopy> all = [.. copies.Append(backup.Own).OfType<SurvivingCopy>(), .. backup.Others];
        if (all.Count == 0)
        {
            backup.Unread.ToList().ForEach(unread => call.Console.Errors.WriteLine($"Could not read {unread}."));
            throw CommandException.Usage(
                "no usable copy. Name the data directory or the report of each member, and --backup-url if there is one");
        }

        var wanted = SourceDirectory.Optional(call, "from") is not { } name ? null
            : all.Find(copy => copy.Name == name || copy.Member == name || (copy.IsBackup && copy.Timelines[0] == name))
                ?? throw CommandException.Usage($"--from must be one of {string.Join(", ", all.Select(static copy => copy.Name))}");
        var gone = call.Flags.Text("without").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        var plan = RecoveryPlan.Of(copies, backup, wanted, gone);
        var names = plan.Members.Select(static member => member.Name).ToList();
        if (!plan.NeedsChoice && gone.Length > 0 && (gone.Except(names).Any() || plan.NewMembers is []))
        {
            throw CommandException.Usage(
                $"--without takes names of members ({string.Join(", ", names.DefaultIfEmpty("none"))}), and one must stay");
        }

        Print(call, plan);
        return plan.NeedsChoice ? ExitCode.ClusterNotHealthy : ExitCode.Success;
    }

    private static async Task<SurvivingCopy?> LoadAsync(Invocation call, string path)
    {
        if (Directory.Exists(path))
        {
            var options = new DataDirectoryOptions { Path = path, LeavesV3DataUntouched = true };
            SourceDirectory.RequireReadable(new DirectoryReader(SourceDirectory.Files, options));
            return await ExamineAsync(call, options);
        }

        try
        {
            using var report = File.OpenRead(path);
            if (report.CanSeek && IsDatabase(report))
            {
                return ExamineSnapshot(call, path);
            }

            var copy = SurvivingCopy.Parse(report) ?? throw CommandException.Usage($"{path} is no output of \"netcdctl recover --report\"");
            return copy.Member == "" ? copy with { Name = path } : copy; // Each machine may have the same directory.
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw CommandException.Usage($"{path} is neither a data directory nor a readable report");
        }
    }

    /// <summary>A database begins with the number of its first page, which is 0. No text does.</summary>
    private static bool IsDatabase(FileStream file)
    {
        Span<byte> start = stackalloc byte[sizeof(ulong)];
        return RandomAccess.Read(file.SafeFileHandle, start, fileOffset: 0) == start.Length && !start.ContainsAnyExcept((byte)0);
    }

    private static SurvivingCopy? ExamineSnapshot(Invocation call, string path)
    {
        try
        {
            return SurvivingCopy.ReadSnapshot(SourceDirectory.FilesFor(call.Console), path, ArchiveSession.ScratchFolder);
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            call.Console.Errors.WriteLine($"{path} is of no use: {problem.Message}");
            return null;
        }
    }

    /// <summary>A directory that is of no use must not hide the others.</summary>
    private static async Task<SurvivingCopy?> ExamineAsync(Invocation call, DataDirectoryOptions options)
    {
        var reason = "its log does not say whose it is, and it has no intact db with data.";
        var files = SourceDirectory.FilesFor(call.Console);
        try
        {
            if (SurvivingCopy.Read(files, options) is { } copy)
            {
                if (!new DirectoryReader(SourceDirectory.Files, options).HasLog && copy.LoneBackend is not null)
                {
                    call.Console.Errors.WriteLine(
                        $"{options.Path} holds no log, so only its backend database is considered. {WalDirectoryHint}");
                }

                return await copy.CountAsync(files, ArchiveSession.ScratchFolder);
            }
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            reason = $"{problem.Message} {WalDirectoryHint}";
        }

        call.Console.Errors.WriteLine($"{options.Path} is of no use: {reason}");
        return null;
    }

    /// <summary>Two clusters may each have a member of one name. <c>--from</c> must tell them apart.</summary>
    private static List<SurvivingCopy> WithDistinctNames(List<SurvivingCopy> copies) => copies.ConvertAll(copy =>
        copies.Exists(other => other.Name == copy.Name && other.IsOfOtherCluster(copy))
            ? copy with { Name = $"{copy.Name}-{copy.Cluster}" }
            : copy);

    private static void RequireDistinctMembers(List<SurvivingCopy> copies)
    {
        var named = copies.FindAll(static copy => copy is { LoneBackend: null, IsStandalone: false });
        if (named.GroupBy(static copy => (copy.Cluster, copy.Member)).FirstOrDefault(static same => same.Count() > 1) is { } twice)
        {
            throw CommandException.Usage($"member {twice.First().Name} is given twice. Leave out one copy");
        }
    }

    /// <summary>An object store that fails must not hide the members' copies.</summary>
    private static async Task<SurvivingBackup> ReadBackupAsync(Invocation call, List<SurvivingCopy> copies)
    {
        var backup = SurvivingBackup.None;
        await ArchiveSession.RunAsync(call, session =>
        {
            try
            {
                var named = SourceDirectory.Optional(call, "history") is null ? null : session.Timelines[0].Key;
                backup = session.AllTimelines.Count == 0
                    ? SurvivingBackup.None with { Unread = [$"the backup: {session.DescribeAbsence()}"] }
                    : SurvivingBackup.Read(
                        session.Store, copies.FindAll(static copy => !copy.IsStandalone), named, ArchiveSession.ScratchFolder);
            }
            catch (IOException failure) when (copies.Count > 0)
            {
                backup = SurvivingBackup.Unreadable(failure.Message.TrimEnd('.'));
            }

            return Task.FromResult(ExitCode.Success);
        });
        return backup;
    }

    private static void Print(Invocation call, RecoveryPlan plan)
    {
        PrintCopies(call, plan);
        var advice = new RecoveryAdvice(
            plan, ArchiveFlags.QuoteLocation(call) + (call.Flags.Switch("include-deleted") ? " --include-deleted" : ""),
            isEncrypted: SourceDirectory.Optional(call, "backup-key-file") is not null);
        List<string> losses = [.. advice.ListLosses()];
        List<string> steps = [.. advice.ListSteps()];
        var timelines = plan.Backup.Others.Prepend(plan.Backup.Own).OfType<SurvivingCopy>().ToList();
        string[] lines =
        [
            .. from member in plan.Missing select $"{member.Name}: no copy",
            .. from timeline in timelines
               let relation = ReferenceEquals(timeline, plan.Backup.Own) ? "the copy called backup"
                   : plan.Backup.Rivals.Contains(timeline.Name) ? "may have other writes"
                   : "superseded or dismissed"
               select $"history {timeline.Timelines[0]} of cluster {timeline.Cluster}: {relation}; ends at {timeline.End}",
            .. from copy in plan.Choices
               where copy.IsStandalone || plan.NeedsChoice
               select $"{copy.Name} has {RecoveryAdvice.DescribeContents(copy)}",
            "",
            advice.Summary + (losses.Count == 0 ? "" : " What may be lost:"),
            .. losses.Select(static loss => $"  - {loss}."),
            "",
            "Nothing was changed." + (steps.Count == 0 ? "" : " To bring the cluster back:"),
            .. steps.Select(static (step, position) => $"  {position + 1}. {step}"),
            .. advice.Notes is { } notes ? (string[])["", notes] : [],
        ];
        ResultPrinter.Print(call, string.Join('\n', lines), json =>
        {
            json.WriteString("verdict", JsonNamingPolicy.KebabCaseLower.ConvertName($"{plan.Verdict}"));
            json.WriteString("source", plan.Verdict == RecoveryVerdict.Start ? null : plan.Proposed.Name);
            WriteContents(json, plan);
            json.WriteTexts("withoutCopy", [.. plan.Missing.Select(static member => member.Name)]);
            json.WriteTexts("histories", [.. timelines.Select(static timeline => timeline.Timelines[0])]);
            json.WriteTexts("unread", plan.Backup.Unread);
            json.WriteTexts("losses", losses);
            json.WriteTexts("steps", steps);
        });
    }

    private static void WriteContents(Utf8JsonWriter json, RecoveryPlan plan)
    {
        json.WriteStartArray("contents");
        foreach (var copy in plan.Choices)
        {
            if (copy.Contents is { } contents)
            {
                json.WriteStartObject();
                json.WriteString("name", copy.Name);
                json.WriteNumber("v3Keys", contents.V3Keys);
                json.WriteNumber("v2Keys", contents.V2Keys);
                json.WriteNumber("users", contents.Users);
                json.WriteNumber("revision", contents.Revision);
                json.WriteEndObject();
            }
        }

        json.WriteEndArray();
    }

    private static void PrintCopies(Invocation call, RecoveryPlan plan)
    {
        foreach (var copy in plan.Copies)
        {
            var state = !copy.IsDamaged ? "intact"
                : copy.LoneBackend is not null ? "has only an intact db, of an unknown member"
                : $"damaged, has lost {(copy.LosesState || copy.LostValues > 0 ? "data in db and " : "")}{copy.DroppedEntries} entries";
            var term = copy.HasEntry(copy.Last.Index) ? $" of term {copy.Last.Term}" : "";
            var line = $"{copy.Name}: {state}; reaches entry {copy.Last.Index}{term}, committed up to {copy.Commit}";
            ResultPrinter.Print(call, line, json =>
            {
                json.WriteString("copy", copy.Name);
                json.WriteBoolean("damaged", copy.IsDamaged);
                json.WriteNumber("last", copy.Last.Index);
                json.WriteNumber("commit", copy.Commit);
            });
        }
    }
}
