using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>Prints the result of <c>archive changes</c>, one change at a time.</summary>
internal sealed class ChangeList(Invocation call, PastKeys keys)
{
    private readonly RoutineChanges? _routine = keys.Objects is { } objects ? new(call, objects) : null;
    private readonly HashSet<string> _deletedUids = [];
    private readonly HashSet<ByteString> _keysOfLastRevision = [];
    private long _lastRevision;
    private bool _hasPrinted;

    /// <summary>Whether there was no change, not even one that is left out.</summary>
    public bool IsEmpty => !_hasPrinted && _routine is not { Count: > 0 };

    /// <summary>Returns whether it has printed the change.</summary>
    public bool Add(PastChange change)
    {
        if (keys.Objects is not { } objects || _routine is null)
        {
            Print(call.Flags.Switch("diff") ? Open(change) : change, ofObject: null, managers: []);
            return true;
        }

        var after = change.IsDeletion ? null : change.Pair;
        if (!IsNew(change.Pair) || !(objects.MatchesLabels(after) || objects.MatchesLabels(change.Previous))
            || _routine.LeavesOut(objects.Registry.Decode(change.Pair).Key, change.Previous, after))
        {
            return false;
        }

        change = Open(change);
        Print(change, ObjectChange.Of(objects.Registry, change), FindManagers(objects.Registry, change));
        return true;
    }

    public void Finish() => _routine?.PrintCount();

    /// <summary>A list that has printed nothing is repeated once the backup has the present. No change may be counted twice.</summary>
    private bool IsNew(KeyValue pair)
    {
        if (pair.ModRevision > _lastRevision)
        {
            _lastRevision = pair.ModRevision;
            _keysOfLastRevision.Clear();
        }

        return _hasPrinted || (pair.ModRevision == _lastRevision && _keysOfLastRevision.Add(pair.Key));
    }

    private PastChange Open(PastChange change) =>
        change with { Pair = keys.Decryptor.Open(change.Pair), Previous = keys.Decryptor.Open(change.Previous) };

    /// <summary>Only an undo brings a UID back, and it writes the managers of the old object.</summary>
    private IReadOnlyList<string> FindManagers(RegistryKeys registry, PastChange change)
    {
        if (change is { IsDeletion: true, Previous: { } last })
        {
            _deletedUids.Add(registry.Decode(last).Uid);
        }

        var before = Decode(change.Previous);
        return Decode(change.Pair) is not { } after
            || (change.Previous is null ? _deletedUids.Remove(registry.Decode(change.Pair).Uid) : before is null)
                ? []
                : FieldManagers.OfWrite(before, after, change.After.Time);

        static KubernetesObject? Decode(KeyValue? pair) => new EncodedValue(pair?.Value.Memory ?? default).Decode(out _);
    }

    private void Print(PastChange change, ObjectChange? ofObject, IReadOnlyList<string> managers)
    {
        _hasPrinted = true;
        var (key, point, user) = (ArgumentBytes.Decode(change.Pair.Key.Span), change.After, change.User);
        var type = change.IsDeletion ? "DELETE" : "PUT";
        var diff = !call.Flags.Switch("diff") ? null : new ValueDiff(
            call, change.Pair.Key.ToStringUtf8(), change.Previous?.Value.Memory, (change.IsDeletion ? null : change.Pair)?.Value.Memory);
        var position = point.Archived is not { } archived ? $"revision {point.Revision}"
            : $"{archived.TimeText}  {(change.Api == EtcdApi.V2 ? $"v2 index {archived.V2Index}" : $"revision {archived.Revision}")}";
        var name = keys.Objects?.Namespace is null ? ofObject?.Key.FullName : ofObject?.Key.KindAndName;
        var line = $"{position}  {ofObject?.Type ?? type} {name ?? key}{(managers is [var manager] ? $"  via {manager}" : "")}"
            + (user.Length > 0 ? $"  by {user}" : "");
        ResultPrinter.Print(call, SingleLine.Escape(line), json =>
        {
            if (point.Archived is { } timed)
            {
                ArchiveCommands.WritePoint(json, timed);
            }
            else
            {
                json.WriteNumber("revision", point.Revision);
            }

            json.WriteNumber("api", (int)change.Api);
            json.WriteString("type", type);
            json.WriteString("key", RawText.Printable(key));
            json.WriteString("user", RawText.Printable(user));
            if (ofObject is not null)
            {
                json.WriteString("change", ofObject.Type);
                json.WriteString("kind", RawText.Printable(ofObject.Key.Kind));
                json.WriteString("namespace", RawText.Printable(ofObject.Key.Namespace));
                json.WriteString("name", RawText.Printable(ofObject.Key.Name));
                json.WriteTexts("managers", managers);
            }

            diff?.Write(json);
        });
        UnifiedDiff.Print(call.Console, call.WantsJson ? [] : diff?.ToLines() ?? [], indent: "  ");
    }
}
