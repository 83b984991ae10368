using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Keys;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Subtrees;

/// <summary>The <c>export</c> command, which writes a subtree as JSON or YAML.</summary>
internal static class ExportCommand
{
    public static async Task<int> RunAsync(Invocation call)
    {
        var (top, entries) = await (ApiChoice.IsV3(call) ? ReadV3Async(call) : ReadV2Async(call)).ConfigureAwait(false);
        var file = call.Arguments.Count < 2 ? "-" : call.Arguments[1];
        var text = SubtreeFile.IsYaml(file) || call.Flags.Switch("yaml")
            ? SubtreeYaml.Write(entries)
            : SubtreeJson.Write(entries, isIndented: file != "-" || !call.WantsJson);
        if (file == "-")
        {
            call.Console.Output.Write(text);
            return ExitCode.Success;
        }

        try
        {
            await File.WriteAllTextAsync(file, text).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new CommandException(ExitCode.BadArguments, $"{file} can't be written: {problem.Message}");
        }

        call.Console.Errors.WriteLine($"{Pluralizer.Of(entries.Count, $"key of {top} is", $"keys of {top} are")} in {file}.");
        return ExitCode.Success;
    }

    /// <summary>Warns about values with invalid UTF-8. The API does not return those bytes, so the copy is not exact.</summary>
    public static void WarnOfInvalidUtf8(Invocation call, IEnumerable<SubtreeEntry> entries)
    {
        foreach (var entry in entries.Where(entry => entry.Value?.Contains(SubtreeEntry.ReplacementChar, StringComparison.Ordinal) == true))
        {
            call.Console.Errors.WriteLine(
                $"{SingleLine.Escape(entry.Path)} has bytes that are not valid UTF-8, which the API shows as U+FFFD: they are not copied.");
        }
    }

    /// <exception cref="CommandException">The read failed.</exception>
    public static async Task<IReadOnlyList<SubtreeEntry>> ReadAsync(Invocation call, Subtree subtree, CancellationToken cancellationToken)
    {
        try
        {
            return await subtree.ReadAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            throw new CommandException(ExitCode.ServerError, FailureMessages.Describe(call, problem))
            {
                IsTransient = FailureMessages.IsTransient(problem),
            };
        }
    }

    private static async Task<(string Top, IReadOnlyList<SubtreeEntry> Entries)> ReadV2Async(Invocation call)
    {
        var top = KeyInvocation.KeyOf(call);
        using var cluster = await ClusterSession.OpenAsync(call).ConfigureAwait(false);
        try
        {
            var entries = await ReadAsync(call, new Subtree(cluster.Client, top), cluster.TimeoutToken).ConfigureAwait(false);
            WarnOfInvalidUtf8(call, entries);
            return entries.Count > 0 ? (top, entries) : throw new CommandException(ExitCode.ServerError, $"There is no key {top}.");
        }
        finally
        {
            await ApiChoice.NoteV3KeysAsync(call, cluster, top, isRecursive: true).ConfigureAwait(false);
        }
    }

    private static async Task<(string Top, IReadOnlyList<SubtreeEntry> Entries)> ReadV3Async(Invocation call)
    {
        var directory = call.Argument(index: 0, "key required");
        var options = ClusterSession.OptionsOf(call);
        using var client = V3Clients.Open(options);
        var subtree = new V3Subtree(client, directory);
        await ApiChoice.NoteV2KeysAsync(call, options, directory).ConfigureAwait(false);
        await ApiChoice.NoteSkippedV3KeysAsync(call, client, subtree.Prefix).ConfigureAwait(false);
        return await subtree.ReadAsync().ConfigureAwait(false) is { Count: > 0 } entries
            ? (subtree.Name, entries)
            : throw new CommandException(ExitCode.ServerError, $"There is no key in {subtree.Name}.");
    }
}
