using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Disk;
using Netcd.Disk.Reading;
using Netcd.Mvcc.Persistence;
using Netcd.Store.V2;
using Netcd.Store.V2.Persistence;
using Netcd.Store.V2.Tree;
using Netcd.Wire;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>
/// The <c>dump</c> command: prints the snapshots, the keys of the newest one, the v3 users in <c>db</c>, and every WAL
/// record with its offset.
/// </summary>
internal static class DumpCommand
{
    public static Task<int> RunAsync(Invocation call)
    {
        var source = SourceDirectory.Of(call);
        var reader = SourceDirectory.ReaderOf(call.Console, source);
        try
        {
            reader.RequireNoRepair();
            var files = reader.SnapshotFiles;
            foreach (var file in files)
            {
                DumpSnapshot(call, reader, file, withKeys: file == files[^1]);
            }

            DumpUsers(call, reader);
            var segment = "";
            foreach (var record in reader.ReadRecords())
            {
                if (record.File != segment)
                {
                    segment = record.File;
                    PrintHeading(call, segment);
                }

                PrintLine(call, segment, Format(record), record.Offset);
            }

            return Task.FromResult(ExitCode.Success);
        }
        catch (IOException problem)
        {
            throw CommandException.Error(ExitCode.BadArguments, problem.Message);
        }
    }

    private static void DumpSnapshot(Invocation call, DirectoryReader reader, string file, bool withKeys)
    {
        PrintHeading(call, file);
        try
        {
            var snapshot = reader.ReadSnapshot(file);
            PrintLine(
                call, file,
                $"snapshot {snapshot.Metadata.Id}, members "
                    + $"{string.Join(", ", snapshot.Metadata.Voters.Concat(snapshot.Metadata.Learners))}");
            if (withKeys)
            {
                DumpKeys(call, file, V2Store.Load(snapshot.OpenData()));
            }
        }
        catch (Exception damage) when (damage is SnapshotCorruptException or V2StoreFormatException)
        {
            PrintLine(call, file, damage.Message);
        }
    }

    private static void DumpKeys(Invocation call, string file, V2Store store)
    {
        var pending = new Stack<StoreNode>([store.Peek(KeyPath.Root)!.Value]); // A store always has a root.
        while (pending.TryPop(out var node))
        {
            if (!node.IsDirectory || node.ChildCount == 0)
            {
                PrintLine(call, file, EntryFormatter.Format(node.Path.Span, node.Value, node.ExpirationNs));
            }

            foreach (var child in node.Children.Reverse())
            {
                pending.Push(child);
            }
        }
    }

    private static void DumpUsers(Invocation call, DirectoryReader reader)
    {
        List<string> lines = [];
        try
        {
            var loader = new MvccLoader();
            var isEnforced = reader.ReadBuckets([MvccBuckets.Auth, MvccBuckets.Users, MvccBuckets.Roles, MvccBuckets.Tokens], loader.Add);
            if (loader.Finish() is { Auth.IsUsed: true } store)
            {
                lines = [.. V3AuthFormatter.Format(store.Auth, store.Tokens.Count)];
                lines[0] += isEnforced ? "" : "; left by etcd, and not enforced by netcd";
            }
        }
        catch (Exception damage) when (damage is DataDirectoryException or MvccFormatException)
        {
            lines = [damage.Message];
        }

        if (lines.Count > 0)
        {
            PrintHeading(call, reader.Backend);
            lines.ForEach(line => PrintLine(call, reader.Backend, line));
        }
    }

    private static void PrintHeading(Invocation call, string file)
    {
        if (!call.WantsJson)
        {
            call.Console.Output.WriteLine(file);
        }
    }

    private static void PrintLine(Invocation call, string file, string text, long? offset = null)
    {
        if (!call.WantsJson)
        {
            call.Console.Output.WriteLine(offset is null ? $"  {text}" : $"  {offset,10}  {text}");
            return;
        }

        JsonLine.Print(call.Console.Output, json =>
        {
            json.WriteString("file", file);
            if (offset is { } position)
            {
                json.WriteNumber("offset", position);
            }

            json.WriteString("text", text);
        });
    }

    private static string Format(StoredRecord record)
    {
        try
        {
            return record switch
            {
                { Problem: { } problem } => $"damaged: {problem}",
                { Identity: { } identity } => $"log of member {identity.Member} in cluster {identity.Cluster}",
                { Entry: { } entry } => $"entry {entry.Id}  {EntryFormatter.Format(entry)}",
                { State: { } state } => $"state  term={state.Term} vote={state.Vote} commit={state.Commit}",
                { Snapshot: { } snapshot } => $"snapshot {snapshot}",
                _ => "segment begins",
            };
        }
        catch (WireFormatException malformed)
        {
            return $"entry {record.Entry?.Id}  damaged: {malformed.Message}";
        }
    }
}
