using System.Net;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Client.Watching;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Tools.Subtrees;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>An in-memory copy of the v2 keys that are migrated. Not thread-safe.</summary>
/// <param name="client">The source cluster.</param>
/// <param name="plan">What to read.</param>
/// <param name="now">The monotonic clock for expiries.</param>
internal sealed class MigrationSource(NetcdClient client, MigrationPlan plan, Func<TimeSpan> now)
{
    private const int Readers = 16;
    private const int SkippedKeysMax = 1000;

    private readonly Dictionary<string, string> _values = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TimeSpan> _expiries = new(StringComparer.Ordinal); // Of keys and directories with their own TTL.
    private readonly Dictionary<string, ulong> _indexes = new(StringComparer.Ordinal);
    private readonly HashSet<string> _changed = new(StringComparer.Ordinal);

    /// <summary>The value of each key, by its path.</summary>
    public IReadOnlyDictionary<string, string> Values => _values;

    /// <summary>The directories that showed no children in the last <see cref="ReadAsync"/>.</summary>
    public List<string> EmptyDirectories { get; } = [];

    /// <summary>The first hidden keys that a watch has shown and no root lists.</summary>
    public HashSet<string> SkippedKeys { get; } = new(StringComparer.Ordinal);

    /// <summary>The paths whose name or value the API does not return exactly.</summary>
    public IEnumerable<string> Unreadable => _values.Where(key => InvalidUtf8.IsIn(key.Key) || InvalidUtf8.IsIn(key.Value))
        .Select(key => key.Key).Concat(plan.Hidden.Where(InvalidUtf8.IsIn)).Order(StringComparer.Ordinal);

    /// <summary>Returns the store index at which a root was last listed.</summary>
    public ulong IndexOf(string root) => _indexes[root];

    public MigratedKey Find(string path) => new(
        plan.TargetOf(path), _values.GetValueOrDefault(path), _expiries.Count == 0 ? null : ExpiryOf(path))
    {
        IsUnreadable = InvalidUtf8.IsIn(path) || InvalidUtf8.IsIn(_values.GetValueOrDefault(path)),
    };

    /// <summary>Lists all keys again.</summary>
    public async Task ReadAsync(CancellationToken cancellationToken)
    {
        _values.Clear();
        _expiries.Clear();
        EmptyDirectories.Clear();
        foreach (var root in plan.Roots)
        {
            var (node, index) = await GetAsync(root, recursive: true, cancellationToken);
            _indexes[root] = index;
            Add(node, isListing: true);
        }

        foreach (var parent in plan.Roots.SelectMany(V2Paths.ParentsOf).Distinct())
        {
            try
            {
                if ((await GetAsync(parent, recursive: false, cancellationToken)).Node is { } node)
                {
                    SetExpiry(node);
                }
            }
            catch (NetcdException denied) when (denied.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
            {
                // The user cannot see this directory's TTL. Its expiry still arrives as an event.
            }
        }

        _changed.Clear();
    }

    /// <summary>Applies what the watch of a root has yielded.</summary>
    public void Apply(string root, KeyChange change)
    {
        switch (change)
        {
            case KeyResync resync:
                Remove(path => V2Paths.IsListedBy(root, path));
                Add(resync.Node, isListing: false);
                break;
            case KeyChanged { Event.Node.Key: var key } when V2Paths.IsBelow(key, root) && !V2Paths.IsListedBy(root, key):
                // A watch shows a hidden key only when it reads the history, so it may miss the deletion.
                if (SkippedKeys.Count < SkippedKeysMax && !plan.Roots.Any(other => V2Paths.IsListedBy(other, key)))
                {
                    SkippedKeys.Add(key);
                }

                break;
            case KeyChanged { Event: { Action: KeyAction.Delete or KeyAction.CompareAndDelete or KeyAction.Expire } removal }:
                var removed = removal.Node.Key;
                _expiries.Remove(removed);
                if (_values.Remove(removed))
                {
                    _changed.Add(removed);
                }
                else
                {
                    // Each root's own watch removes its keys: another watch may be ahead of this one.
                    Remove(path => V2Paths.IsBelow(path, removed) && V2Paths.IsListedBy(root, path));
                }

                break;
            case KeyChanged { Event.Node: { IsDirectory: true } directory }:
                if (_values.Remove(directory.Key))
                {
                    _changed.Add(directory.Key);
                }

                SetExpiry(directory);
                MarkChanged(directory.Key);
                break;
            case KeyChanged { Event.Node: var node }:
                Add(node, isListing: false);
                break;
        }
    }

    /// <summary>Reads the TTL of everything that should have expired by now. A refresh extends it without an event.</summary>
    public async Task ReadRefreshedAsync(CancellationToken cancellationToken)
    {
        var time = now();
        string[] due = [.. _expiries.Where(expiry => expiry.Value <= time).Select(expiry => expiry.Key)];
        foreach (var paths in due.Chunk(Readers))
        {
            var reads = await Task.WhenAll(paths.Select(path => GetAsync(path, recursive: false, cancellationToken)));

            // Values come only from events, which keeps them in order. A key that is gone or permanent has an event on its way.
            foreach (var node in reads.Select(read => read.Node).OfType<KeyNode>().Where(node => node.TimeToLive is not null))
            {
                SetExpiry(node);
                MarkChanged(node.Key);
            }
        }
    }

    /// <summary>Returns the keys that have changed since the last call.</summary>
    public MigratedKey[] TakeChanges()
    {
        MigratedKey[] changes = [.. _changed.Where(path => V2Paths.IsBelow(path, plan.Top)).Select(Find)];
        _changed.Clear();
        return changes;
    }

    /// <summary>Reads a node linearizably. It is null if the path does not exist.</summary>
    public Task<(KeyNode? Node, ulong Index)> GetAsync(string path, bool recursive, CancellationToken cancellationToken) =>
        client.Keys.FindAsync(path, new ReadOptions { Recursive = recursive, Quorum = true }, mayBeBelowKey: true, cancellationToken);

    private TimeSpan? ExpiryOf(string path) =>
        V2Paths.ParentsOf(path).Prepend(path).Min(owner => _expiries.TryGetValue(owner, out var expiry) ? expiry : (TimeSpan?)null);

    private void Add(KeyNode? top, bool isListing)
    {
        var pending = new Stack<KeyNode>(top is null ? [] : [top]);
        while (pending.TryPop(out var node))
        {
            SetExpiry(node);
            if (!node.IsDirectory && node.Key != plan.Top)
            {
                _values[node.Key] = node.Value ?? "";
                _changed.Add(node.Key);
            }
            else if (isListing && node.Nodes.Count == 0 && node.Key != plan.Top)
            {
                EmptyDirectories.Add(node.Key);
            }

            foreach (var child in node.Nodes)
            {
                pending.Push(child);
            }
        }
    }

    private void SetExpiry(KeyNode node)
    {
        if (node.TimeToLive is { } left)
        {
            _expiries[node.Key] = now() + left;
        }
        else
        {
            _expiries.Remove(node.Key);
        }
    }

    private void MarkChanged(string path) =>
        _changed.UnionWith(_values.ContainsKey(path) ? [path] : _values.Keys.Where(key => V2Paths.IsBelow(key, path)));

    private void Remove(Func<string, bool> isRemoved)
    {
        foreach (var path in _values.Keys.Where(isRemoved).ToArray())
        {
            _values.Remove(path);
            _changed.Add(path);
        }

        foreach (var path in _expiries.Keys.Where(isRemoved).ToArray())
        {
            _expiries.Remove(path);
        }
    }
}
