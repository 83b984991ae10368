using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Subtrees;
using Netcd.Ctl.Tools.Undo.Keys;
using Netcd.Server.Backup.Archive;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Past;

/// <summary>The v2 keys of a point in time, which only a continuous backup has.</summary>
internal static class PastV2Keys
{
    /// <summary>Reads a key or a directory as a listing of the cluster would have returned it, without hidden keys.</summary>
    public static (PastPoint Point, IReadOnlyList<SubtreeEntry> Entries) Read(ArchiveSession session, PointInTime pointInTime, string top)
    {
        var span = pointInTime.FindVouchedIn(session.Store, session.ReadHistory());
        using var replay = session.Replay(span, pointInTime, ArchiveSession.ScratchFolder);
        var nowNs = (pointInTime.Time ?? replay.Point.Time).ToUnixTimeMilliseconds() * 1_000_000;
        var entries = new List<SubtreeEntry>();
        var pending = new Stack<(string Path, StoreNode Node)>(
            replay.V2Store.Peek(V2Undo.PathOf(ArgumentBytes.Encode(top))) is { } root ? [("", root)] : []);
        while (pending.TryPop(out var next))
        {
            var (path, node) = next;
            var children = node.Children.Where(static child => child.Path.Name is not [(byte)'_', ..]).ToList();
            children.ForEach(child => pending.Push(($"{path}/{ArgumentBytes.Decode(child.Path.Name)}".TrimStart('/'), child)));
            if (children is [] || node.ExpirationNs != 0)
            {
                entries.Add(new(
                    path, node.IsDirectory ? null : ArgumentBytes.Decode(node.Value),
                    node.ExpirationNs == 0 ? null : Math.Max(1, (node.ExpirationNs - nowNs) / 1_000_000_000)));
            }
        }

        return (PastPoint.Of(replay.Point), [.. entries.OrderBy(static entry => entry.Path, StringComparer.Ordinal)]);
    }

    /// <summary>Returns the entries that have values, with their whole keys.</summary>
    public static IEnumerable<KeyValue> PairsOf(string top, IEnumerable<SubtreeEntry> entries) =>
        entries.Where(static entry => !entry.IsDirectory).Select(entry => new KeyValue
        {
            Key = ByteString.CopyFrom(ArgumentBytes.Encode($"{top.TrimEnd('/')}/{entry.Path}".TrimEnd('/'))),
            Value = ByteString.CopyFrom(ArgumentBytes.Encode(entry.Value ?? "")),
        });

    /// <summary>The v2 command <c>get</c>, with the flags of a backup.</summary>
    public static Task<int> GetAsync(Invocation call) => ArchiveSession.RunAsync(call, session =>
    {
        var key = V2KeyInvocation.KeyOf(call);
        var (point, entries) = Read(session, ArchiveFlags.PointInTimeOf(call), key);
        var value = entries switch
        {
            [] => throw new CommandException(ExitCode.ServerError, $"There is no key {SingleLine.Escape(key)} at {point}."),
            [{ Path: "", Value: { } text }] => RawText.Printable(text),
            _ => throw new CommandException(ExitCode.BadArguments, $"{SingleLine.Escape(key)}: is a directory"),
        };
        var shown = call.Console.IsOutputTerminal ? string.Join('\n', value.Split('\n').Select(SingleLine.Escape)) : value;
        ResultPrinter.Print(call, shown, json =>
        {
            json.WriteString("key", RawText.Printable(key));
            json.WriteString("value", value);
        });
        return Task.FromResult(ExitCode.Success);
    });
}
