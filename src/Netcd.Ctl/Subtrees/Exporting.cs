using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Keys;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Subtrees;

/// <summary><c>export</c>.</summary>
internal static class Exporting
{
    public static async Task<int> RunAsync(Invocation call)
    {
        var top = KeyInvocation.KeyOf(call);
        using var cluster = await Cluster.OpenAsync(call).ConfigureAwait(false);
        var entries = await ReadAsync(call, new Subtree(cluster.Client, top), cluster.Patience).ConfigureAwait(false);
        if (entries.Count == 0)
        {
            throw new CommandException(ExitCode.ServerError, $"There is no key {top}.");
        }

        WarnOfLostBytes(call, entries);
        var file = call.Arguments.Count < 2 ? "-" : call.Arguments[1];
        var text = SubtreeFile.IsYaml(file) || call.Flags.Switch("yaml") ? SubtreeYaml.Write(entries) : SubtreeJson.Write(entries, isIndented: file != "-" || !call.WantsJson);
        if (file == "-")
        {
            call.Console.Output.Write(text);
            return ExitCode.Done;
        }

        try
        {
            await File.WriteAllTextAsync(file, text).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new CommandException(ExitCode.BadArguments, $"{file} can't be written: {problem.Message}");
        }

        call.Console.Errors.WriteLine($"{Counted.Of(entries.Count, $"key of {top} is", $"keys of {top} are")} in {file}.");
        return ExitCode.Done;
    }

    /// <summary>What the API does not show can't be written elsewhere; a copy must not pass for whole.</summary>
    public static void WarnOfLostBytes(Invocation call, IEnumerable<SubtreeEntry> entries)
    {
        foreach (var entry in entries.Where(entry => entry.Value?.Contains(SubtreeEntry.LostByte, StringComparison.Ordinal) == true))
        {
            call.Console.Errors.WriteLine($"{entry.Path} has bytes that are no UTF-8, which the API shows as U+FFFD: they are not copied.");
        }
    }

    /// <exception cref="CommandException">The cluster does not give them.</exception>
    public static async Task<IReadOnlyList<SubtreeEntry>> ReadAsync(Invocation call, Subtree subtree, CancellationToken patience)
    {
        try
        {
            return await subtree.ReadAsync(patience).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            throw new CommandException(ExitCode.ServerError, Failure.Describe(call, problem)) { MayPass = Failure.MayPass(problem) };
        }
    }
}
