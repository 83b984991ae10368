using System.Text;
using System.Text.Unicode;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Undo.Keys;

/// <summary>Compares a v2 key or directory of a cluster with that of a point in time, and writes the difference.</summary>
/// <param name="client">The cluster.</param>
/// <param name="top">The key or directory.</param>
/// <param name="report">Gets each difference.</param>
internal sealed class V2Undo(NetcdClient client, byte[] top, UndoReport report)
{
    private const char Replacement = '\ufffd';

    private static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(1);

    private readonly Dictionary<string, DateTimeOffset?> _startExpirations = new(StringComparer.Ordinal);
    private ILookup<string, string>? _hiddenKeys;
    private ulong _startIndex;
    private DateTimeOffset _pointInTime;

    public string TopKey => KeyPath.Parse(top).ToString();

    /// <summary>Whether the cluster had a directory there, at <see cref="ReadStartAsync"/>.</summary>
    public bool IsDirectory { get; private set; }

    public bool ExistedAtStart { get; private set; }

    /// <summary>Reads which keys exist, so that later changes can be detected. Returns the cluster's index.</summary>
    public async Task<ulong> ReadStartAsync()
    {
        (var node, _startIndex) = await ReadAsync(TopKey);
        ExistedAtStart = node is not null;
        IsDirectory = node is { IsDirectory: true };
        for (var pending = new Stack<KeyNode>(node is null ? [] : [node]); pending.TryPop(out var next);)
        {
            _startExpirations[next.Key] = next.Expiration;
            next.Nodes.ToList().ForEach(pending.Push);
        }

        return _startIndex;
    }

    /// <param name="wanted">The key or directory at the point in time.</param>
    /// <param name="latest">The same at the end of the backup.</param>
    /// <param name="pointInTime">Its time. A key gets the TTL that it had left then.</param>
    public async Task RunAsync(StoreNode? wanted, StoreNode? latest, DateTimeOffset pointInTime)
    {
        _pointInTime = pointInTime;
        _hiddenKeys = FindHidden(wanted).Union(FindHidden(latest)).Order(StringComparer.Ordinal)
            .ToLookup(static key => key[..key.LastIndexOf('/')], StringComparer.Ordinal);
        await PutBackAsync(TopKey, (await ReadAsync(TopKey)).Node, wanted);
    }

    private static IEnumerable<string> FindHidden(StoreNode? top)
    {
        for (var pending = new Stack<StoreNode>(top?.Children ?? []); pending.TryPop(out var node);)
        {
            node.Children.ToList().ForEach(pending.Push);
            if (node.Path.Name is [(byte)'_', ..])
            {
                yield return Encoding.UTF8.GetString(node.Path.Span[KeySpaces.Client.Span.Length..]);
            }
        }
    }

    /// <summary>Compares one key, or one directory without its children.</summary>
    private bool IsAsWanted(KeyNode? present, StoreNode? wanted) =>
        present is null || wanted is not { } node ? present is null && wanted is null
        : ExpiresAsWanted(present, node) && (node.Value is { } value
            ? !present.IsDirectory && Utf8.IsValid(value) && present.Value == Encoding.UTF8.GetString(value)
            : present.IsDirectory);

    /// <summary>Whether a node has the expiration of the point in time, or a later one that an earlier undo could have given it.</summary>
    private bool ExpiresAsWanted(KeyNode present, StoreNode wanted)
    {
        if (present.Expiration is not { } expiration || wanted.ExpirationNs == 0)
        {
            return present.Expiration is null && wanted.ExpirationNs == 0;
        }

        var later = expiration - ExpirationOf(wanted);
        return later.Duration() < Rounding || (later > TimeSpan.Zero && present.TimeToLive <= TtlOf(wanted));
    }

    private static DateTimeOffset ExpirationOf(StoreNode node) =>
        DateTimeOffset.UnixEpoch.AddTicks(node.ExpirationNs / TimeSpan.NanosecondsPerTick);

    private TimeSpan? TtlOf(StoreNode node) =>
        node.ExpirationNs == 0 ? null : TimeSpan.FromSeconds(Math.Max(1, Math.Ceiling((ExpirationOf(node) - _pointInTime).TotalSeconds)));

    private async Task PutBackAsync(string key, KeyNode? present, StoreNode? wanted)
    {
        if (key.Contains(Replacement, StringComparison.Ordinal))
        {
            report.Note($"{SingleLine.Escape(key)} is left alone: a listing does not show a name that is not UTF-8.");
            return;
        }

        var staysDirectory = present is { IsDirectory: true } && wanted is { IsDirectory: true };
        if (!staysDirectory && HasChanged(key, present) && !IsAsWanted(present, wanted))
        {
            report.Add(key, present: null, wanted: null, isConflict: true);
            return;
        }

        if (present is not null && present.IsDirectory != wanted?.IsDirectory)
        {
            await DeleteAsync(key, present);
            present = null;
        }

        if (wanted is not { } node)
        {
            return;
        }

        var options = new WriteOptions
        {
            PreviousExists = present is null ? false : null,
            PreviousIndex = present?.ModifiedIndex ?? 0,
            TimeToLive = TtlOf(node),
        };
        if (node.Value is { } value)
        {
            if (!IsAsWanted(present, node))
            {
                await WriteAsync(key, present, value, () => client.Keys.SetAsync(key, value, options));
            }

            return;
        }

        if (present is null)
        {
            await WriteAsync($"{key}/", present, wanted: [], () => client.Keys.SetDirectoryAsync(key, options));
        }
        else if (!IsAsWanted(present, node))
        {
            await SetDirectoryTtlAsync(key, options.TimeToLive);
        }

        var listed = (await ReadChildrenAsync(key, present)).ToDictionary(static child => child.Key, StringComparer.Ordinal);
        foreach (var child in node.Children)
        {
            var path = $"{key.TrimEnd('/')}/{Encoding.UTF8.GetString(child.Path.Name)}";
            listed.Remove(path, out var found);
            await PutBackAsync(path, found, child);
        }

        foreach (var later in listed.Values)
        {
            await PutBackAsync(later.Key, later, wanted: null);
        }
    }

    /// <summary>A new TTL does not change the index of a directory.</summary>
    private bool HasChanged(string key, KeyNode? present) => _startExpirations.TryGetValue(key, out var expiration)
        ? present is null || present.ModifiedIndex > _startIndex || present.Expiration != expiration
        : present?.ModifiedIndex > _startIndex;

    /// <summary>v2 has no condition for a directory, so it is read once more right before the write.</summary>
    private async Task SetDirectoryTtlAsync(string key, TimeSpan? ttl)
    {
        if ((await ReadAsync(key, isRecursive: false)).Node is not { IsDirectory: true } present || HasChanged(key, present))
        {
            report.Add($"{key}/", present: null, wanted: null, isConflict: true);
            return;
        }

        var options = new WriteOptions { PreviousExists = true, TimeToLive = ttl };
        await WriteAsync($"{key}/", present, wanted: [], () => client.Keys.SetDirectoryAsync(key, options));
    }

    /// <summary>Deletes key by key: a recursive deletion would take those that are written meanwhile.</summary>
    private async Task DeleteAsync(string key, KeyNode present)
    {
        foreach (var child in await ReadChildrenAsync(key, present))
        {
            await PutBackAsync(child.Key, child, wanted: null);
        }

        DeleteOptions options = present.IsDirectory ? new() { Directory = true } : new() { PreviousIndex = present.ModifiedIndex };
        await WriteAsync(present.IsDirectory ? $"{key}/" : key, present, wanted: null, () => client.Keys.DeleteAsync(key, options));
    }

    private async Task WriteAsync(string key, KeyNode? present, byte[]? wanted, Func<Task> write)
    {
        var isConflict = false;
        try
        {
            await (report.IsDryRun ? Task.CompletedTask : write());
        }
        catch (NetcdException refused) when ((int)refused.ErrorCode is >= 100 and <= 108) // The key is not as it was read.
        {
            isConflict = true;
        }
        catch (NetcdException refused) when (refused.Message.Contains("too large", StringComparison.Ordinal)) // Escapes triple a value.
        {
            report.AddTooLarge(key);
            return;
        }

        report.Add(key, present is null ? null : Encoding.UTF8.GetBytes(present.Value ?? ""), wanted, isConflict);
    }

    /// <summary>Adds the hidden children that the backup knows of, which a listing omits.</summary>
    private async Task<List<KeyNode>> ReadChildrenAsync(string key, KeyNode? directory)
    {
        List<KeyNode> children = [.. directory?.Nodes ?? []];
        foreach (var hidden in _hiddenKeys?[key.TrimEnd('/')] ?? [])
        {
            if (hidden.Contains(Replacement, StringComparison.Ordinal))
            {
                await PutBackAsync(hidden, present: null, wanted: null); // It only says that the key is left alone.
            }
            else if ((await ReadAsync(hidden)).Node is { } found)
            {
                children.Add(found);
            }
        }

        return children;
    }

    private Task<(KeyNode? Node, ulong Index)> ReadAsync(string key, bool isRecursive = true) => client.Keys.FindAsync(
        key, new ReadOptions { Recursive = isRecursive, Sorted = true, Quorum = true }, mayBeBelowKey: true, CancellationToken.None);
}
