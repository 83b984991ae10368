using System.Text;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.V2.Keys;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>The <c>export</c> command, which writes a subtree as JSON or YAML.</summary>
internal static class ExportCommand
{
    public static async Task<int> RunAsync(Invocation call)
    {
        var file = call.Arguments.Count < 2 ? "-" : call.Arguments[1];
        if (file == "-")
        {
            call.Console.Progress.YieldToData();
        }

        var isV3 = await ApiChoice.ChooseAsync(call) == EtcdApi.V3;
        var (top, entries, exitCode) = await (isV3 ? ReadV3Async(call) : ReadV2Async(call));
        var text = SubtreeFile.IsYaml(file) || call.Flags.Switch("yaml")
            ? SubtreeYaml.Write(entries)
            : SubtreeJson.Write(entries, isIndented: file != "-" || !call.WantsJson);
        if (file == "-")
        {
            call.Console.Output.Write(text);
            return exitCode;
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

        call.Console.Errors.WriteLine($"{Pluralizer.Of(entries.Count, $"key of {top} is", $"keys of {top} are")} in {file}.");
        return exitCode;
    }

    private static async Task<(string Top, IReadOnlyList<SubtreeEntry> Entries, int ExitCode)> ReadV2Async(Invocation call)
    {
        var top = V2KeyInvocation.KeyOf(call);
        using var cluster = await V2Session.OpenAsync(call);
        using var subtree = Subtree.In(cluster, top);
        var entries = await subtree.ReadAsync(call, cluster.TimeoutToken);
        var exitCode = entries.Count > 0
            ? ExitCode.Success
            : throw new CommandException(ExitCode.ServerError, $"There is no key {top}.");
        foreach (var entry in entries.Where(entry => entry.IsUnreadable))
        {
            call.Console.Errors.WriteLine($"Not exported: {InvalidUtf8.Show(subtree.KeyOf(entry))}: {InvalidUtf8.Reason}.");
            exitCode = ExitCode.ServerError;
        }

        return (top, [.. entries.Where(entry => !entry.IsUnreadable)], exitCode);
    }

    private static async Task<(string Top, IReadOnlyList<SubtreeEntry> Entries, int ExitCode)> ReadV3Async(Invocation call)
    {
        var directory = call.Argument(index: 0, "key required");
        using var client = V3Clients.Open(call);
        var subtree = new V3Subtree(client, directory, call.Console.Progress);
        await SkippedV3Keys.NoteAsync(call, client, subtree.Prefix);
        return await subtree.ReadAsync() is { Count: > 0 } entries
            ? (subtree.Name, entries, ExitCode.Success)
            : throw new CommandException(ExitCode.ServerError, $"There is no key in {subtree.Name}.");
    }
}
