using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>Leaves out the changes that the cluster makes by itself, and counts them. Nothing that the user has named is one.</summary>
internal sealed class RoutineChanges(Invocation call, ObjectSelection objects)
{
    private readonly bool _showsAll = call.Flags.Switch(ShowAll.Name);
    private readonly SortedDictionary<string, int> _counts = new(StringComparer.Ordinal);

    public static CommandFlag ShowAll { get; } = new(
        FlagKind.Switch, "show-all", "also show changes of only the status, of events, of Leases and of objects that a controller owns");

    public int Count => _counts.Values.Sum();

    /// <summary>Whether it is an event or a Lease that the user has not asked for.</summary>
    public bool IsUnaskedEphemeral(ObjectKey key) => key.IsEphemeral && !_showsAll && objects.Only is [];

    /// <summary>Counts a change if it is left out. A side is null if the object does not exist there.</summary>
    public bool LeavesOut(ObjectKey key, KeyValue? before, KeyValue? after)
    {
        var reason = _showsAll || call.WantsJson || objects.Names(key) ? null
            : IsUnaskedEphemeral(key) ? "of events and Leases"
            : FindReason(before, after);
        if (reason is not null)
        {
            _counts[reason] = _counts.GetValueOrDefault(reason) + 1;
        }

        return reason is not null;
    }

    public void PrintCount()
    {
        if (Count > 0)
        {
            call.Console.Output.Flush();
            call.Console.Note($"Left out {Pluralizer.Of(Count, "change", "changes")}: "
                + $"{string.Join(", ", _counts.Select(static one => $"{one.Value} {one.Key}"))}. To see all, add --show-all.");
        }
    }

    private string? FindReason(KeyValue? before, KeyValue? after)
    {
        var sides = new[] { before, after }.OfType<KeyValue>().Select(Decode).ToList();
        return objects.Only is [] && sides.TrueForAll(static one => one is { HasController: true } or { FollowsService: true })
                ? "of objects that a controller owns"
            : sides is not [{ } old, { } now] || before?.Lease == 0 != (after?.Lease == 0) || !old.DiffersOnlyInStatus(now) ? null
            : old.HasStatusOf(now) ? "without effect"
            : "of only the status";
    }

    private KubernetesObject? Decode(KeyValue pair) => new EncodedValue(objects.Decryptor.Open(pair).Value.Memory).Decode(out _);
}
