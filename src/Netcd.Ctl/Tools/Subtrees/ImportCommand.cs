using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;
using Netcd.SharedSource;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>
/// The <c>import</c> command: writes the keys of a file that differ from the cluster's. Rerunning it after a failure resumes where it
/// stopped.
/// </summary>
internal static class ImportCommand
{
    public static async Task<int> RunAsync(Invocation call)
    {
        if (call.Flags.IsGiven("snap"))
        {
            return call.Api == EtcdApi.V3
                ? throw CommandException.Usage("--snap imports only v2 keys. For a file of \"snapshot save\", use netcdctl restore")
                : await SnapshotImport.RunAsync(call);
        }

        var (clients, file) = (ClientsOf(call), call.Argument(index: 0, "file required"));
        var text = await ReadTextAsync(call, file);
        if (await ApiChoice.ChooseAsync(call, only: call.Api ?? SubtreeFile.FindApi(file, text)) == EtcdApi.V3)
        {
            return await ImportV3Async(call, file, text);
        }

        var wanted = Parse(file, text, isV3: false);
        var top = V2KeyInvocation.Clean(call.Arguments.Count > 1 ? call.Arguments[1] : "/");
        if (top == "/" && wanted.Any(entry => entry is { Path: "", IsDirectory: true, TimeToLive: not null }))
        {
            call.Console.Errors.WriteLine("Warning: the exported directory had a TTL, and / cannot have one. Name another directory.");
        }

        using var cluster = await V2Session.OpenAsync(call);
        using var subtree = Subtree.In(cluster, top);
        var existing = await subtree.ReadAsync(call, cluster.TimeoutToken);
        var changes = SubtreeChange.Diff(existing, wanted, call.Flags.Switch("delete"));
        return await FinishAsync(call, changes, top, top, wanted.Count, () => ApplyAsync(call, subtree, changes, clients));
    }

    /// <summary>Returns the number of concurrent writers: <c>-c</c>.</summary>
    /// <exception cref="CommandException">The number is less than 1.</exception>
    public static int ClientsOf(Invocation call) => call.Flags.Number("c") is >= 1 and <= int.MaxValue and var clients
        ? (int)clients
        : throw CommandException.Error(ExitCode.BadArguments, $"-c {call.Flags.Text("c")}: at least one client has to write");

    /// <summary>
    /// Applies the changes and shows the progress: key deletions in parallel, then directory changes in order, then key writes in
    /// parallel.
    /// </summary>
    /// <exception cref="CommandException">A change failed. The message says how many were applied.</exception>
    public static async Task ApplyAsync(Invocation call, Subtree subtree, IReadOnlyList<SubtreeChange> changes, int clients)
    {
        using var progress = call.Console.Progress.Begin("writing", ProgressUnit.Keys, changes.Count);
        var (done, failed) = (0, default(SubtreeChange));
        try
        {
            foreach (var (phase, parallelism) in new[]
            {
                (changes.Where(change => change.IsValueDeletion), clients),
                (changes.Where(change => !change.IsValueDeletion && !change.IsValueWrite), 1),
                (changes.Where(change => change.IsValueWrite), clients),
            })
            {
                await Parallel.ForEachAsync(phase, new ParallelOptions { MaxDegreeOfParallelism = parallelism }, async (change, _) =>
                {
                    try
                    {
                        await subtree.ApplyAsync(change, CancellationToken.None);
                    }
                    catch (NetcdException)
                    {
                        Interlocked.CompareExchange(ref failed, change, comparand: null);
                        throw;
                    }

                    Interlocked.Increment(ref done);
                    progress.Add(amount: 1);
                });
            }
        }
        catch (NetcdException problem)
        {
            throw FailureMessages.ErrorOf(
                call, problem, $"{done} of {changes.Count} changes are made; {failed?.Describe(subtree.Top)} failed.\n");
        }
    }

    private static async Task<int> ImportV3Async(Invocation call, string file, string text)
    {
        var directory = call.Argument(index: 1, "key required: the v3 prefix to import into, or \"\" for the keys as they are in the file");
        var entries = Parse(file, text, isV3: true);
        if (entries.FirstOrDefault(entry => entry.IsDirectory || directory.Length + entry.Path.Length == 0) is { } unfit)
        {
            throw new CommandException(
                ExitCode.BadArguments,
                $"{file} can't be imported: v3 has no directories and no empty key. Remove \"{SingleLine.Escape(unfit.Path)}\" from it, or "
                    + "use netcdctl migrate.");
        }

        using var client = V3Clients.Open(call);
        var subtree = new V3Subtree(client, directory, call.Console.Progress);
        SubtreeEntry[] absolute = [.. entries.Where(entry => entry.Path.StartsWith('/'))];
        if (absolute is [var doubled, ..] && (directory == "/" || (directory.Length > 0 && absolute.Length == entries.Count)))
        {
            call.Console.Errors.WriteLine(
                $"Warning: keys get two slashes, such as {SingleLine.Escape(subtree.Prefix + doubled.Path)}. "
                    + "For the keys as they are in the file, give the prefix \"\".");
        }

        var changes = V3Subtree.Diff(await subtree.ReadAsync(), entries, call.Flags.Switch("delete"));
        return await FinishAsync(call, changes, subtree.Prefix, subtree.Name, entries.Count, async () =>
        {
            await subtree.CheckSizeAsync(changes);
            await subtree.ApplyAsync(changes);
        });
    }

    /// <summary>Applies the changes, or only prints them in a dry run. Messages give the name for the directory or prefix.</summary>
    private static async Task<int> FinishAsync(
        Invocation call, IReadOnlyList<SubtreeChange> changes, string top, string name, int keys, Func<Task> apply)
    {
        if (call.Flags.Switch("dry-run"))
        {
            ChangePrinter.Print(call, changes, top);
            call.Console.Errors.WriteLine($"{Pluralizer.Of(changes.Count, "change", "changes")} would be made to {name}.");
            return ExitCode.Success;
        }

        await apply();
        call.Console.Errors.WriteLine(
            $"{Pluralizer.Of(changes.Count, "change was", "changes were")} made to {name}; "
                + $"{Pluralizer.Of(keys, "key is", "keys are")} as in the file.");
        return ExitCode.Success;
    }

    private static IReadOnlyList<SubtreeEntry> Parse(string file, string text, bool isV3)
    {
        try
        {
            return SubtreeFile.Read(file, text, isV3);
        }
        catch (FormatException problem)
        {
            throw Unusable(file, problem.Message);
        }
    }

    private static CommandException Unusable(string file, string reason) =>
        new(ExitCode.BadArguments, $"{file} can't be imported: {SingleLine.Escape(reason)}");

    private static async Task<string> ReadTextAsync(Invocation call, string file)
    {
        if (file.Length == 0)
        {
            throw new CommandException(ExitCode.BadArguments, "The name of the file is empty. It comes first, and then the key.");
        }

        try
        {
            call.Console.IsInputConsumed = file == "-";
            using var input = file == "-" ? call.Console.Input : File.OpenRead(file);
            using var content = new MemoryStream();
            await input.CopyToAsync(content);
            return SavedText.Decode(content.ToArray()) ?? throw Unusable(file, SavedText.NotUtf8);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw Unusable(file, problem.Message);
        }
    }
}
