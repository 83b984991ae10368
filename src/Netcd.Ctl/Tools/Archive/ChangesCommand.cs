using Netcd.Client.V3.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>The <c>archive changes</c> command. Only a replay shows what a transaction or a lease has done.</summary>
internal static class ChangesCommand
{
    public static Task<int> RunAsync(Invocation call)
    {
        var prefix = ArgumentBytes.Encode(call.Argument(index: 0, "a key or a prefix is required"));
        var since = ArchiveFlags.TimeOf(call, "since");
        var until = new PointInTime { Time = ArchiveFlags.TimeOf(call, "until"), MayBeEarly = true };
        var isV2 = ArchiveCommands.IsV2(call);
        return ArchiveSession.RunAsync(call, session =>
        {
            ArchivePoint? previous = null;
            foreach (var span in session.ReadHistory())
            {
                if (previous is { } end && !(span.First.Time < since) && !until.IsBefore(end))
                {
                    call.Console.Errors.WriteLine($"The backup lacks the changes between {end} and {span.First}.");
                }

                previous = span.Last;
                if (!(span.Last.Time < since) && !until.IsBefore(span.First))
                {
                    var start = until with { Time = (since ?? DateTimeOffset.UnixEpoch).AddMilliseconds(-1) };
                    using var replay = session.Replay(span, start, ArchiveSession.ScratchFolder);
                    foreach (var (key, isDeletion) in isV2 ? ReadV2(replay, prefix, until) : ReadV3(replay, prefix, until))
                    {
                        session.EndProgress();
                        Print(call, replay, isV2, key, isDeletion ? "DELETE" : "PUT");
                    }
                }

                if (span.Damage is { } damage && !until.IsBefore(span.Last))
                {
                    call.Console.Errors.WriteLine($"The changes right after {span.Last} cannot be read. {damage}");
                }
            }

            return Task.FromResult(ExitCode.Success);
        });
    }

    private static IEnumerable<(string Key, bool IsDeletion)> ReadV3(ArchiveReplay replay, byte[] prefix, PointInTime until)
    {
        var range = V3KeyRange.Prefix(prefix);
        var keys = new KeyRange(range.Key.Memory, range.End.Memory);
        for (var seen = replay.V3Store.CurrentRevision; replay.MoveNext(until);)
        {
            while (seen < replay.V3Store.CurrentRevision && replay.V3Store.ReadChanges(keys, seen + 1, 1, withPrevious: false) is { } batch)
            {
                seen = batch.Next - 1;
                foreach (var (record, _) in batch.Changes)
                {
                    yield return (ArgumentBytes.Decode(record.Key), record.IsTombstone);
                }
            }
        }
    }

    private static IEnumerable<(string Key, bool IsDeletion)> ReadV2(ArchiveReplay replay, byte[] directory, PointInTime until)
    {
        var path = V2Undo.PathOf(directory);
        for (var before = replay.V2Store.Peek(path); replay.MoveNext(until); before = replay.V2Store.Peek(path))
        {
            var pending = new Stack<(StoreNode? Old, StoreNode? New)>([(before, replay.V2Store.Peek(path))]);
            while (pending.TryPop(out var pair))
            {
                var (old, now) = pair;
                if ((now ?? old) is not { } node || (old is { } left && now is { } right && left.IsSameVersionAs(right)))
                {
                    continue;
                }

                if (old?.ModifiedIndex != now?.ModifiedIndex)
                {
                    yield return (ArgumentBytes.Decode(node.Path.Span[KeySpaces.Client.Span.Length..]), now is null);
                }

                var removed = (old?.Children ?? []).Where(child => now?.Child(child.Path.Name) is null);
                removed.Reverse().ToList().ForEach(child => pending.Push((child, null)));
                (now?.Children ?? []).Reverse().ToList().ForEach(child => pending.Push((old?.Child(child.Path.Name), child)));
            }
        }
    }

    private static void Print(Invocation call, ArchiveReplay replay, bool isV2, string key, string type)
    {
        var (point, user) = (replay.Point, replay.User);
        var line = $"{point.TimeText}  {(isV2 ? $"v2 index {point.V2Index}" : $"revision {point.Revision}")}  "
            + $"{type} {SingleLine.Escape(key)}" + (user.Length > 0 ? $"  by {SingleLine.Escape(user)}" : "");
        ResultPrinter.Print(call, line, json =>
        {
            ArchiveCommands.WritePoint(json, point);
            json.WriteString("type", type);
            json.WriteString("key", RawText.Printable(key));
            json.WriteString("user", RawText.Printable(user));
        });
    }
}
