using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Sorts the chosen objects of a point in time by the way in which each is undone.</summary>
/// <param name="context">The undo.</param>
/// <param name="selection">What the user has asked for.</param>
internal sealed class UndoTargets(UndoContext context, ObjectSelection selection)
{
    private Dictionary<ObjectKey, StoredObject>? _atStart;
    private bool _reverts;

    /// <summary>The objects for a <see cref="SingleUndo"/>, the definitions first.</summary>
    public List<(StoredObject Old, StoredObject? Present)> Singles { get; } = [];

    /// <summary>The namespaces for a <see cref="NamespacePlan"/>, each with its chosen objects; with none if all are meant.</summary>
    public SortedDictionary<string, List<ObjectKey>> Namespaces { get; } = new(StringComparer.Ordinal);

    /// <summary>Returns the namespaces that the user has named.</summary>
    public static List<string> NamespacesOf(ObjectSelection selection) =>
    [
        .. (selection.Only is [] ? [selection.Namespace ?? ""] : selection.Only.Select(static one => NamespaceOf(one.Start)))
            .Where(static name => name != "").Distinct(),
    ];

    /// <summary>Reads the named objects before the source is, which may take minutes. What changes from then on is left alone.</summary>
    public async Task ReadStartAsync() => _atStart = selection.Named is { } named ? await ReadLiveAsync(named) : null;

    /// <summary>Call it when the source is at the point in time.</summary>
    /// <param name="reverts">Whether a named object that has changed is overwritten.</param>
    /// <exception cref="CommandException">The source lacks what was asked for.</exception>
    public async Task FindAsync(bool reverts)
    {
        _reverts = reverts;
        var isWhole = selection is { Only: [], Selector: null };
        if (isWhole && selection.Namespace is { } whole)
        {
            Namespaces[whole] = [];
            return;
        }

        var chosen = await ReadAsync(selection);
        RequireFound(chosen);
        var live = _atStart ?? await ReadLiveAsync(chosen.ConvertAll(static old => old.Key));
        var resources = chosen.Where(old => old.Key.Resource == ObjectKey.Definitions && WasDeleted(old, live.GetValueOrDefault(old.Key)))
            .Select(static old => new ObjectPattern(ObjectKey.ResourceOf(old.Key.Name), Namespace: null, Name: null)).ToList();
        var defined = resources is [] ? []
            : await ReadAsync(new(selection.Registry, Namespace: null, resources, Selector: null, context.Decryptor));
        live = live.UnionBy(await ReadLiveAsync(defined.ConvertAll(static old => old.Key)), static one => one.Key).ToDictionary();
        foreach (var old in chosen.UnionBy(defined, static one => one.Key).OrderBy(static one => one.Key.Resource != ObjectKey.Definitions))
        {
            Add(old, live.GetValueOrDefault(old.Key));
        }

        foreach (var space in Namespaces.Keys.Except(NamespacesOf(selection)).ToList())
        {
            await CheckUnnamedAsync(space, live, isWhole);
        }
    }

    /// <summary>A namespace counts as a part of itself.</summary>
    private static string NamespaceOf(ObjectKey key) => key.Resource == ObjectKey.Namespaces ? key.Name : key.Namespace;

    /// <summary>It may be back already.</summary>
    private static bool WasDeleted(StoredObject old, StoredObject? present) =>
        present is not { IsTerminating: false } || present.Pair.CreateRevision != old.Pair.CreateRevision;

    /// <summary>Without <c>--only</c>, nothing outside the namespaces comes back. What was being deleted then must be named.</summary>
    private async Task<List<StoredObject>> ReadAsync(ObjectSelection objects) =>
    [
        .. from old in await context.Registry.Keys.ReadAsync(context.Source, objects.ToKeys(withEphemeral: false))
           where objects.Only is not [] || NamespaceOf(old.Key) != ""
           where (!old.IsTerminating || objects.Names(old.Key)) && objects.MatchesLabels(old.Pair)
           select old,
    ];

    private async Task<Dictionary<ObjectKey, StoredObject>> ReadLiveAsync(IReadOnlyList<ObjectKey> keys) => keys is [var one]
        ? await context.Registry.GetAsync(one) is { } found ? new() { [one] = found } : []
        : await context.Registry.GetAsync(keys).ToDictionaryAsync(static present => present.Key);

    private void RequireFound(List<StoredObject> chosen)
    {
        if (selection.FindAbsent([.. chosen.Select(static old => old.Key)]) is { } absent)
        {
            var scope = NamespacesOf(selection) is [var space] ? $"--namespace {space}" : "--all-namespaces";
            throw CommandException.Usage(
                $"{context.Source.Name} has no {absent} at {context.Source.Point}. Check the kind and the name against "
                    + $"\"netcdctl archive changes {scope}\"");
        }
    }

    private void Add(StoredObject old, StoredObject? present)
    {
        var (space, isNamed) = (NamespaceOf(old.Key), selection.Names(old.Key));
        var isReverted = _reverts && isNamed && present is { IsTerminating: false } && MayBeSameObject(old, present);
        if (space == "" ? isNamed || present is null : isReverted)
        {
            Singles.Add((old, present));
        }

        // What an object owns comes back only after a deletion of that object.
        if (space != "" && (!isReverted || WasDeleted(old, present)))
        {
            Namespaces.TryAdd(space, []);
            Namespaces[space].Add(old.Key);
        }
    }

    private bool MayBeSameObject(StoredObject old, StoredObject present) =>
        (context.Decryptor.TryOpen(old), context.Decryptor.TryOpen(present)) is not ({ IsReadable: true } then, { IsReadable: true } now)
        || then.Uid == now.Uid;

    /// <summary>Drops a namespace that lacks nothing. One that cannot take objects must not stop the others.</summary>
    private async Task CheckUnnamedAsync(string name, Dictionary<ObjectKey, StoredObject> live, bool isWhole)
    {
        var (space, keys) = (ObjectKey.OfNamespace(name), Namespaces[name]);
        var lacksAny = keys.Exists(key => !live.ContainsKey(key) || live[key].IsTerminating || (_reverts && selection.Names(key)));
        var isUsable = await context.Registry.GetAsync(space) is { } present
            ? !present.IsTerminating && (!isWhole || keys.Contains(space))
            : keys.Contains(space);
        if (lacksAny && !isUsable && (!isWhole || keys.Contains(space)))
        {
            context.Steps.AreRequired = true;
            context.Steps.Add(
                $"Namespace {name} is gone or terminating, so its objects are not back. To put it back with all of them:",
                context.Steps.UndoNamespace(name, context.Source.Point.Revision));
        }

        if (!lacksAny || !isUsable)
        {
            Namespaces.Remove(name);
        }
        else if (isWhole)
        {
            keys.Clear();
        }
    }
}
