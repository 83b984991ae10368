using System.Text;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Past;
using Netcd.Ctl.Tools.Subtrees;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>The <c>export</c> command, which writes a subtree as JSON or YAML.</summary>
internal static class ExportCommand
{
    public static Command Command { get; } = new("export", "export a directory recursively to a file or standard output")
    {
        Arguments = "<key> [file]",
        Description = SubtreeCommands.HiddenKeysNote,
        IsEtcdctlCommand = false,
        Flags =
        [
            ApiChoice.Flag, new(FlagKind.Switch, "yaml, y", "write YAML and not JSON, as for a file whose name ends in .yaml"),
            .. PastExport.Flags,
        ],
        Activity = "exporting",
        Run = RunAsync,
    };

    public static async Task<int> RunAsync(Invocation call)
    {
        if (FileOf(call) == "-")
        {
            call.Console.Progress.YieldToData();
        }

        return await (PastExport.Flags.AreGiven(call) ? PastExport.RunAsync(call)
            : await ApiChoice.ChooseAsync(call) == EtcdApi.V3 ? ExportV3Async(call)
            : ExportV2Async(call));
    }

    /// <summary>Leaves out the keys whose bytes a file for the v2 API cannot hold, and returns the exit code.</summary>
    public static async Task<int> WriteV2Async(
        Invocation call, string top, IReadOnlyList<SubtreeEntry> entries, Func<SubtreeEntry, string> keyOf)
    {
        if (entries.Count == 0)
        {
            throw new CommandException(ExitCode.ServerError, $"There is no key {top}.");
        }

        var isUnreadable = entries.ToLookup(static entry => entry.IsUnreadable);
        foreach (var entry in isUnreadable[true])
        {
            call.Console.Errors.WriteLine($"Not exported: {InvalidUtf8.Show(keyOf(entry))}: {InvalidUtf8.Reason}.");
        }

        await WriteAsync(call, top, [.. isUnreadable[false]]);
        return isUnreadable.Contains(true) ? ExitCode.ServerError : ExitCode.Success;
    }

    public static Task WriteAsync(Invocation call, string top, IReadOnlyList<SubtreeEntry> entries) => WriteAsync(
        call,
        SubtreeFile.IsYaml(FileOf(call)) || call.Flags.Switch("yaml")
            ? SubtreeYaml.Write(entries)
            : SubtreeJson.Write(entries, isIndented: FileOf(call) != "-" || !call.WantsJson),
        Pluralizer.Of(entries.Count, $"key of {top} is", $"keys of {top} are"));

    /// <param name="call">Names the file.</param>
    /// <param name="text">The content.</param>
    /// <param name="summary">The start of the sentence that confirms it, such as "2 keys of /app are".</param>
    public static async Task WriteAsync(Invocation call, string text, string summary)
    {
        var file = FileOf(call);
        if (file == "-")
        {
            call.Console.Output.Write(text);
            return;
        }

        try
        {
            using var output = OutputFile.Open(file);
            await output.Stream.WriteAsync(Encoding.UTF8.GetBytes(text));
            output.Commit();
        }
        catch (Exception problem) when (OutputFile.IsFailure(problem))
        {
            var reason = problem is ArgumentOutOfRangeException ? "file too large" : problem.Message;
            throw new CommandException(ExitCode.BadArguments, $"{file} can't be written: {reason}");
        }

        call.Console.Errors.WriteLine($"{summary} in {file}.");
    }

    private static string FileOf(Invocation call) => call.Arguments.Count < 2 ? "-" : call.Arguments[1];

    private static async Task<int> ExportV2Async(Invocation call)
    {
        var top = V2KeyInvocation.KeyOf(call);
        using var cluster = await V2Session.OpenAsync(call);
        using var subtree = Subtree.In(cluster, top);
        return await WriteV2Async(call, top, await subtree.ReadAsync(call, cluster.TimeoutToken), subtree.KeyOf);
    }

    private static async Task<int> ExportV3Async(Invocation call)
    {
        var directory = call.Argument(index: 0, "key required");
        using var client = V3Clients.Open(call);
        var subtree = new V3Subtree(client, directory, call.Console.Progress);
        await SkippedV3Keys.NoteAsync(call, client, subtree.Prefix);
        await (await subtree.ReadAsync() is { Count: > 0 } entries
            ? WriteAsync(call, subtree.Name, entries)
            : throw new CommandException(ExitCode.ServerError, $"There is no key in {subtree.Name}."));
        return ExitCode.Success;
    }
}
