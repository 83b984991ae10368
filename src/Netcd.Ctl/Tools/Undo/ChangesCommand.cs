using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Ctl.Tools.Undo.Keys;
using Netcd.Ctl.Tools.Undo.Kubernetes;
using Netcd.Ctl.Tools.Undo.Kubernetes.Objects;
using Netcd.Ctl.Tools.Undo.Sources;
using Netcd.Server.Backup.Archive;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Undo;

/// <summary>The <c>archive changes</c> command. Only a replay shows what a transaction or a lease has done.</summary>
internal sealed class ChangesCommand
{
    private readonly Invocation _call;
    private readonly byte[] _prefix;
    private readonly KeySelection _keys;
    private readonly RegistryKeys? _registry;

    private ChangesCommand(Invocation call)
    {
        _call = call;
        if (NamespaceFlags.NamespaceOf(call) is not { } space)
        {
            _prefix = ArgumentBytes.Encode(call.Argument(index: 0, "a key or a prefix is required"));
            _keys = KeySelection.Of(V3KeyRange.Prefix(_prefix));
            return;
        }

        _registry = UndoFlags.IsV2(call)
            ? throw ArchiveFlags.Error("--namespace cannot be combined with --api v2")
            : RegistryKeys.Of(ArgumentBytes.Encode(call.Arguments is [var typed, ..] ? typed : "/registry/"));
        _prefix = ArgumentBytes.Encode(_registry.Prefix);
        _keys = _registry.Select(key => key == space || (key.Namespace == space.Name && !key.IsEphemeral));
    }

    public static async Task<int> RunAsync(Invocation call)
    {
        call = await UndoFlags.ChooseApiAsync(call, CommandSubject.BackupKeys);
        var command = new ChangesCommand(call);
        UndoFlags.RequireSourceOfApi(call);
        return await (UndoSource.NamesBackup(call) ? command.ListBackupAsync() : command.ListRevisionsAsync());
    }

    private async Task<int> ListRevisionsAsync()
    {
        if (_call.Flags.IsGiven("since") || _call.Flags.IsGiven("until"))
        {
            throw ArchiveFlags.Error("--since and --until need --backup-url: only a continuous backup has times");
        }

        using var client = V3Clients.Open(_call);
        try
        {
            return await UndoSource.RunAsync(_call, client, _prefix, async source =>
            {
                await source.OpenAsync(new UndoReport(_call));
                await source.MoveToAsync(source.Oldest);
                await source.ReadLaterAsync(_keys, change =>
                {
                    var point = UndoPoint.Of(change.Pair.ModRevision);
                    Print(point, user: "", ArgumentBytes.Decode(change.Pair.Key.Span), change.IsDeletion, ObjectChangeOf(change));
                    return true;
                });
                return ExitCode.Success;
            });
        }
        catch (NetcdV3Exception problem)
        {
            throw V3Clients.ErrorOf(problem);
        }
    }

    private Task<int> ListBackupAsync()
    {
        var since = ArchiveFlags.TimeOf(_call, "since");
        var until = new PointInTime { Time = ArchiveFlags.TimeOf(_call, "until"), MayBeEarly = true };
        var isV2 = UndoFlags.IsV2(_call);
        return ArchiveSession.RunAsync(_call, session =>
        {
            ArchivePoint? previous = null;
            foreach (var span in session.ReadHistory())
            {
                if (previous is { } end && !(span.First.Time < since) && !until.IsBefore(end))
                {
                    _call.Console.Errors.WriteLine($"The backup lacks the changes between {end} and {span.First}.");
                }

                previous = span.Last;
                if (!(span.Last.Time < since) && !until.IsBefore(span.First))
                {
                    var start = until with { Time = (since ?? DateTimeOffset.UnixEpoch).AddMilliseconds(-1) };
                    using var replay = session.Replay(span, start, ArchiveSession.ScratchFolder);
                    foreach (var (key, isDeletion, ofObject) in isV2 ? ReadV2(replay, _prefix, until) : ReadV3(replay, until))
                    {
                        Print(UndoPoint.Of(replay.Point), replay.User, key, isDeletion, ofObject);
                    }
                }

                if (span.Damage is { } damage && !until.IsBefore(span.Last))
                {
                    _call.Console.Errors.WriteLine($"The changes right after {span.Last} cannot be read. {damage}");
                }
            }

            return Task.FromResult(ExitCode.Success);
        });
    }

    private IEnumerable<(string Key, bool IsDeletion, ObjectChange? OfObject)> ReadV3(ArchiveReplay replay, PointInTime until) =>
        ReplayedChange.Read(replay, _keys, replay.Point.Revision, until).Select(change => (
            ArgumentBytes.Decode(change.Record.Key), change.Record.IsTombstone,
            _registry is null ? null : ObjectChangeOf(change.ReadValues())));

    private ObjectChange? ObjectChangeOf(PastChange change) => _registry is null ? null : ObjectChange.Of(_registry, change);

    private static IEnumerable<(string Key, bool IsDeletion, ObjectChange? OfObject)> ReadV2(
        ArchiveReplay replay, byte[] directory, PointInTime until)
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
                    yield return (ArgumentBytes.Decode(node.Path.Span[KeySpaces.Client.Span.Length..]), now is null, null);
                }

                var removed = (old?.Children ?? []).Where(child => now?.Child(child.Path.Name) is null);
                removed.Reverse().ToList().ForEach(child => pending.Push((child, null)));
                (now?.Children ?? []).Reverse().ToList().ForEach(child => pending.Push((old?.Child(child.Path.Name), child)));
            }
        }
    }

    private void Print(UndoPoint point, string user, string key, bool isDeletion, ObjectChange? ofObject)
    {
        var type = isDeletion ? "DELETE" : "PUT";
        var position = point.Archived is not { } archived ? $"revision {point.Revision}"
            : $"{archived.TimeText}  {(UndoFlags.IsV2(_call) ? $"v2 index {archived.V2Index}" : $"revision {archived.Revision}")}";
        var line = $"{position}  {ofObject?.Type ?? type} {SingleLine.Escape(ofObject?.Key.KindAndName ?? key)}"
            + (user.Length > 0 ? $"  by {SingleLine.Escape(user)}" : "");
        ResultPrinter.Print(_call, line, json =>
        {
            if (point.Archived is { } timed)
            {
                ArchiveCommands.WritePoint(json, timed);
            }
            else
            {
                json.WriteNumber("revision", point.Revision);
            }

            json.WriteString("type", type);
            json.WriteString("key", RawText.Printable(key));
            json.WriteString("user", RawText.Printable(user));
            if (ofObject is not null)
            {
                json.WriteString("change", ofObject.Type);
                json.WriteString("kind", RawText.Printable(ofObject.Key.Kind));
                json.WriteString("name", RawText.Printable(ofObject.Key.Name));
            }
        });
    }
}
