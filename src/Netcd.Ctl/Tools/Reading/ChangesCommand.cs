using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Ctl.Tools.Undo;
using Netcd.Ctl.Tools.Undo.Keys;
using Netcd.Server.Backup.Archive;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>The <c>archive changes</c> command. Only a replay shows what a transaction or a lease has done.</summary>
internal sealed class ChangesCommand
{
    private readonly Invocation _call;
    private readonly byte[] _prefix;
    private readonly KeySelection _keys;
    private readonly RegistryKeys? _registry;

    private ChangesCommand(Invocation call, byte[] prefix, PastKeys keys) =>
        (_call, _prefix, _keys, _registry) = (call, prefix, keys.Selection, keys.Registry);

    public static Command Command { get; } =
        new("changes", "list the changes of the keys with a prefix; a continuous backup adds their times and users")
        {
            Arguments = "<prefix>",
            IsEtcdctlCommand = false,
            Flags =
            [
                .. ArchiveFlags.Source,
                UndoFlags.Snapshot,
                UndoFlags.SkipHashCheck,
                ApiChoice.Flag,
                new(FlagKind.Text, "namespace", "list the objects of this Kubernetes namespace, by kind and name"),
                PastFlags.Only,
                new(FlagKind.Switch, "diff", "show each change as a diff"),
                PastFlags.ShowSecrets,
                new(FlagKind.Text, "since", "the start: a time such as 2026-03-01T12:00:00Z, or 10m for ten minutes ago"),
                new(FlagKind.Text, "until", "the end, in the same form"),
            ],
            Activity = "searching for changes",
            Run = RunAsync,
        };

    private bool ShowsDiffs => _call.Flags.Switch("diff");

    public static async Task<int> RunAsync(Invocation call)
    {
        call = await UndoFlags.ChooseApiAsync(call, CommandSubject.BackupKeys);
        var hasNamespace = NamespaceFlags.NamespaceOf(call) is not null;
        if (hasNamespace && UndoFlags.IsV2(call))
        {
            throw CommandException.Usage("--namespace cannot be combined with --api v2");
        }

        var prefix = ArgumentBytes.Encode(
            hasNamespace && call.Arguments is [] ? "/registry/" : call.Argument(index: 0, "a key or a prefix is required"));
        var keys = await PastKeys.OfAsync(call, V3KeyRange.Prefix(prefix), registry => ReadDefinitionsAsync(call, prefix, registry));
        var command = new ChangesCommand(call, keys.Registry is { } found ? ArgumentBytes.Encode(found.Prefix) : prefix, keys);
        UndoFlags.RequireSourceOfApi(call);
        return await (PastSource.NamesBackup(call) ? command.ListBackupAsync() : command.ListRevisionsAsync());
    }

    /// <summary>Reads the resource definitions at the end of the source.</summary>
    private static async Task<List<StoredObject>> ReadDefinitionsAsync(Invocation call, byte[] prefix, RegistryKeys registry)
    {
        List<StoredObject> definitions = [];
        using var client = PastSource.NamesCopy(call) ? null : V3Clients.Open(call);
        try
        {
            await PastFlags.ReadAsync(call, client, prefix, new PointInTime(), async source =>
            {
                definitions = await PastKeys.ReadDefinitionsAsync(registry, source);
                return ExitCode.Success;
            });
            return definitions;
        }
        catch (NetcdV3Exception problem)
        {
            throw V3Clients.ErrorOf(problem);
        }
    }

    private async Task<int> ListRevisionsAsync()
    {
        if (_call.Flags.IsGiven("since") || _call.Flags.IsGiven("until"))
        {
            throw CommandException.Usage("--since and --until need --backup-url: only a continuous backup has times");
        }

        using var client = V3Clients.Open(_call);
        try
        {
            return await PastSource.RunAsync(_call, client, _prefix, async source =>
            {
                await source.OpenAsync(new UndoReport(_call));
                await source.MoveToAsync(source.Oldest);
                await source.ReadLaterAsync(_keys, change =>
                {
                    Print(PastPoint.Of(change.Pair.ModRevision), user: "", Describe(change));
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
                    foreach (var change in isV2 ? ReadV2(replay, until) : ReadV3(replay, until))
                    {
                        Print(PastPoint.Of(replay.Point), replay.User, change);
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

    private IEnumerable<ListedChange> ReadV3(ArchiveReplay replay, PointInTime until) =>
        ReplayedChange.Read(replay, _keys, replay.Point.Revision, until).Select(change => _registry is not null || ShowsDiffs
            ? Describe(change.ReadValues())
            : new(ArgumentBytes.Decode(change.Record.Key), change.Record.IsTombstone));

    private ListedChange Describe(PastChange change) => new(ArgumentBytes.Decode(change.Pair.Key.Span), change.IsDeletion)
    {
        OfObject = _registry is null ? null : ObjectChange.Of(_registry, change),
        Diff = !ShowsDiffs ? null : new ValueDiff(
            _call, change.Pair.Key.ToStringUtf8(), change.Previous?.Value.Memory, (change.IsDeletion ? null : change.Pair)?.Value.Memory),
    };

    private IEnumerable<ListedChange> ReadV2(ArchiveReplay replay, PointInTime until)
    {
        var path = V2Undo.PathOf(_prefix);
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
                    yield return new(ArgumentBytes.Decode(node.Path.Span[KeySpaces.Client.Span.Length..]), IsDeletion: now is null)
                    {
                        Diff = ShowsDiffs ? new ValueDiff(_call, key: "", old?.Value?.AsMemory(), now?.Value?.AsMemory()) : null,
                    };
                }

                var removed = (old?.Children ?? []).Where(child => now?.Child(child.Path.Name) is null);
                removed.Reverse().ToList().ForEach(child => pending.Push((child, null)));
                (now?.Children ?? []).Reverse().ToList().ForEach(child => pending.Push((old?.Child(child.Path.Name), child)));
            }
        }
    }

    private void Print(PastPoint point, string user, ListedChange change)
    {
        var (key, ofObject) = (change.Key, change.OfObject);
        var type = change.IsDeletion ? "DELETE" : "PUT";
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

            change.Diff?.Write(json);
        });
        UnifiedDiff.Print(_call.Console, _call.WantsJson ? [] : change.Diff?.ToLines() ?? [], indent: "  ");
    }

    private sealed record ListedChange(string Key, bool IsDeletion)
    {
        public ObjectChange? OfObject { get; init; }

        public ValueDiff? Diff { get; init; }
    }
}
