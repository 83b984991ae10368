using Netcd.Client;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Keys;
using Netcd.Ctl.Output;
using Netcd.Ctl.Recovery;

namespace Netcd.Ctl.Subtrees;

/// <summary><c>import</c>: writes what a file has and the cluster has not. Done again after a failure, it goes on where it ended.</summary>
internal static class Importing
{
    public static async Task<int> RunAsync(Invocation call)
    {
        if (call.Flags.IsGiven("snap"))
        {
            return await SnapshotImport.RunAsync(call).ConfigureAwait(false);
        }

        var clients = ClientsOf(call);
        var wanted = await ReadFileAsync(call, call.Argument(place: 0, "file required")).ConfigureAwait(false);
        var top = KeyInvocation.Clean(call.Arguments.Count > 1 ? call.Arguments[1] : "/");
        using var cluster = await Cluster.OpenAsync(call).ConfigureAwait(false);
        var subtree = new Subtree(cluster.Client, top);
        var existing = await Exporting.ReadAsync(call, subtree, cluster.Patience).ConfigureAwait(false);
        var changes = Change.Between(existing, wanted, call.Flags.Switch("delete"));
        if (call.Flags.Switch("dry-run"))
        {
            ChangePrinter.Print(call, changes, top);
            call.Console.Errors.WriteLine($"{Counted.Of(changes.Count, "change", "changes")} would be made to {top}.");
            return ExitCode.Done;
        }

        await ApplyAsync(call, subtree, changes, clients).ConfigureAwait(false);
        call.Console.Errors.WriteLine(
            $"{Counted.Of(changes.Count, "change was", "changes were")} made to {top}; {Counted.Of(wanted.Count, "key is", "keys are")} as in the file.");
        return ExitCode.Done;
    }

    /// <summary>How many clients write at a time: <c>-c</c>.</summary>
    /// <exception cref="CommandException">None would.</exception>
    public static int ClientsOf(Invocation call) => call.Flags.Number("c") is >= 1 and <= int.MaxValue and var clients
        ? (int)clients
        : throw new CommandException(ExitCode.BadArguments, $"Error:  -c {call.Flags.Text("c")}: at least one client has to write");

    /// <summary>
    /// Makes the changes, and shows how far it is: those of directories in order, and before and after them those of values, several at
    /// a time.
    /// </summary>
    /// <exception cref="CommandException">One failed; it names how many were made.</exception>
    public static async Task ApplyAsync(Invocation call, Subtree subtree, IReadOnlyList<Change> changes, int clients)
    {
        using var progress = new Progress(call.Console, changes.Count);
        var (counting, done, failed) = (new Lock(), 0, default(Change));
        try
        {
            foreach (var (part, atATime) in new[]
            {
                (changes.Where(change => change.IsRemovalOfValue), clients),
                (changes.Where(change => !change.IsRemovalOfValue && !change.IsOfValue), 1),
                (changes.Where(change => change.IsOfValue), clients),
            })
            {
                await Parallel.ForEachAsync(part, new ParallelOptions { MaxDegreeOfParallelism = atATime }, async (change, _) =>
                {
                    try
                    {
                        await subtree.ApplyAsync(change, CancellationToken.None).ConfigureAwait(false);
                    }
                    catch (NetcdException)
                    {
                        Interlocked.CompareExchange(ref failed, change, comparand: null);
                        throw;
                    }

                    lock (counting)
                    {
                        progress.Show(++done);
                    }
                }).ConfigureAwait(false);
            }
        }
        catch (NetcdException problem)
        {
            throw new CommandException(
                ExitCode.ServerError,
                $"{done} of {changes.Count} changes are made; {failed?.Describe(subtree.Top)} failed.\n{Failure.Describe(call, problem)}")
            {
                MayPass = Failure.MayPass(problem),
            };
        }
    }

    private static async Task<IReadOnlyList<SubtreeEntry>> ReadFileAsync(Invocation call, string file)
    {
        try
        {
            call.Console.IsInputRead = file == "-";
            using var input = file == "-" ? call.Console.Input : File.OpenRead(file);
            using var content = new MemoryStream();
            await input.CopyToAsync(content).ConfigureAwait(false);
            return SubtreeFile.Read(file, TextDecoder.Decode(content.GetBuffer().AsSpan(0, (int)content.Length)));
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new CommandException(ExitCode.BadArguments, $"{file} can't be imported: {problem.Message}");
        }
    }
}
