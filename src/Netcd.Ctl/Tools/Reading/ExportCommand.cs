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
        Description = $"""
            {SubtreeCommands.HiddenKeysNote}

               Kubernetes objects need no key before a file that ends in .yaml or .json. With --manifests, the file has:
               - an object that a controller recreates, or a finished Job or pod, only if you name it. A pod that waits for such a Job
                 waits for ever.
               - each Secret, with its values. A service account gets a new token.
               - each volume, with the policy Retain, but not with --namespace alone. A copy shares the original's disk.
               - each claim. It gets its old data only if its volume is in the file, or is applied first.
               - the definition of each exported custom resource. It replaces the cluster's definition.
               If a plain kubectl apply could fail, export prints the commands to use. It leaves out each object that it cannot write in
               full, names it, and exits with 4.
            """,
        IsEtcdctlCommand = false,
        Flags =
        [
            ApiChoice.Flag, new(FlagKind.Switch, "yaml, y", "write YAML and not JSON, as for a file whose name ends in .yaml"),
            PastFlags.Exact with { Usage = "the argument is one key, not a directory; a v3 key keeps its full name" },
            .. PastExport.Flags,
        ],
        Formats = ["simple", "json", "yaml"],
        Activity = "exporting",
        Run = RunAsync,
    };

    /// <summary>Leaves out the keys whose bytes a file for the v2 API cannot hold, and returns the exit code.</summary>
    public static async Task<int> WriteV2Async(Invocation call, string top, string name, IReadOnlyList<SubtreeEntry> entries)
    {
        var isUnreadable = entries.ToLookup(static entry => entry.IsUnreadable);
        foreach (var entry in isUnreadable[true])
        {
            var key = $"{top.TrimEnd('/')}/{entry.Path}".TrimEnd('/');
            call.Console.Errors.WriteLine($"Not exported: {InvalidUtf8.Show(key)}: {InvalidUtf8.Reason}.");
        }

        await ExportFile.WriteKeysAsync(call, EtcdApi.V2, name, isUnreadable[false].ToAsyncEnumerable());
        return isUnreadable.Contains(true) ? ExitCode.ServerError : ExitCode.Success;
    }

    private static async Task<int> RunAsync(Invocation call)
    {
        if (PastFlags.NameObjects(call) && (call.Arguments is [] || (call.Arguments is [var only] && IsFile(only))))
        {
            call.Flags.Arguments = ["", .. call.Arguments];
        }

        if (ExportFile.PathOf(call) == "-")
        {
            call.Console.Progress.YieldToData();
        }

        return await (PastExport.Flags.AreGiven(call) ? PastExport.RunAsync(call)
            : await ApiChoice.ChooseAsync(call) == EtcdApi.V2 ? ExportV2Async(call)
            : call.Flags.Switch("exact") ? PastExport.RunAsync(call)
            : ExportV3Async(call));

        static bool IsFile(string word) =>
            word == "-" || SubtreeFile.IsYaml(word) || word.EndsWith(".json", StringComparison.OrdinalIgnoreCase);
    }

    private static async Task<int> ExportV2Async(Invocation call)
    {
        var top = V2KeyInvocation.KeyOf(call);
        using var cluster = await V2Session.OpenAsync(call);
        using var subtree = Subtree.In(cluster, top);
        return await WriteV2Async(call, top, top, await subtree.ReadAsync(call, cluster.TimeoutToken));
    }

    private static async Task<int> ExportV3Async(Invocation call)
    {
        var directory = call.Argument(index: 0, "key required");
        using var client = V3Clients.Open(call);
        var subtree = new V3Subtree(client, directory, call.Console.Progress);
        await SkippedV3Keys.NoteAsync(call, client, subtree.Prefix);
        await ExportFile.WriteKeysAsync(call, EtcdApi.V3, subtree.Name, subtree.StreamAsync());
        return ExitCode.Success;
    }
}
