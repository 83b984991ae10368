using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Disk;
using Netcd.Disk.Reading;
using Netcd.Store;
using Netcd.Store.Persistence;
using Netcd.Store.Tree;
using Netcd.Wire;

namespace Netcd.Ctl.Recovery;

/// <summary><c>dump</c>: the newest snapshot with its keys, then every record of the log, each with its place.</summary>
internal static class Dumping
{
    public static Task<int> RunAsync(Invocation call)
    {
        var source = Source.Of(call);
        var reader = call.Console.IsScreen ? new DirectoryReader(Source.Files, source) : Source.ReaderOf(call, source); // What it prints tells how far it is.
        try
        {
            var files = reader.SnapshotFiles;
            foreach (var file in files)
            {
                DumpSnapshot(call, reader, file, withKeys: file == files[^1]);
            }

            var segment = "";
            foreach (var record in reader.ReadRecords())
            {
                if (record.File != segment)
                {
                    segment = record.File;
                    Head(call, segment);
                }

                Line(call, segment, Text(record), record.Offset);
            }

            return Task.FromResult(ExitCode.Done);
        }
        catch (IOException problem)
        {
            throw new CommandException(ExitCode.BadArguments, $"Error:  {problem.Message}");
        }
    }

    private static void DumpSnapshot(Invocation call, DirectoryReader reader, string file, bool withKeys)
    {
        Head(call, file);
        try
        {
            var snapshot = reader.ReadSnapshot(file);
            Line(call, file, $"snapshot {snapshot.Metadata.Id}, members {string.Join(", ", snapshot.Metadata.Voters.Concat(snapshot.Metadata.Learners))}");
            if (withKeys)
            {
                DumpKeys(call, file, KeyStore.Load(snapshot.OpenData()));
            }
        }
        catch (Exception damage) when (damage is SnapshotCorruptException or StoreFormatException)
        {
            Line(call, file, damage.Message);
        }
    }

    private static void DumpKeys(Invocation call, string file, KeyStore store)
    {
        var open = new Stack<StoreNode>([store.Peek(KeyPath.Root)!.Value]); // A store always has its root.
        while (open.TryPop(out var node))
        {
            if (!node.IsDirectory || node.ChildCount == 0)
            {
                Line(call, file, Description.Of(node.Path.Span, node.Value, node.ExpirationNs));
            }

            foreach (var child in node.Children.Reverse())
            {
                open.Push(child);
            }
        }
    }

    private static void Head(Invocation call, string file)
    {
        if (!call.WantsJson)
        {
            call.Console.Output.WriteLine(file);
        }
    }

    private static void Line(Invocation call, string file, string text, long? offset = null)
    {
        if (!call.WantsJson)
        {
            call.Console.Output.WriteLine(offset is null ? $"  {text}" : $"  {offset,10}  {text}");
            return;
        }

        JsonLine.Print(call.Console.Output, json =>
        {
            json.WriteString("file", file);
            if (offset is { } place)
            {
                json.WriteNumber("offset", place);
            }

            json.WriteString("text", text);
        });
    }

    private static string Text(StoredRecord record)
    {
        try
        {
            return record switch
            {
                { Problem: { } problem } => $"damaged: {problem}",
                { Identity: { } identity } => $"log of member {identity.Member} in cluster {identity.Cluster}",
                { Entry: { } entry } => $"entry {entry.Id}  {Description.Of(entry)}",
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
