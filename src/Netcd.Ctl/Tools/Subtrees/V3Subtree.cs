using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;
using Netcd.Ctl.Tools.Batches;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>The v3 keys with a prefix. Bytes that are not UTF-8 are kept in the entries as <see cref="ArgumentBytes"/> does.</summary>
/// <param name="client">The client of the cluster.</param>
/// <param name="directory">Empty for all keys. Otherwise a slash is added if it lacks one, so that files fit both APIs.</param>
/// <param name="progress">Shows reads and writes.</param>
internal sealed class V3Subtree(NetcdV3Client client, string directory, ProgressLine progress)
{
    /// <summary>The longest TTL that a server grants.</summary>
    public const long TtlSecondsMax = 9_000_000_000;

    private readonly Dictionary<long, long> _leasesByTtl = [];

    public string Prefix { get; } = PrefixOf(directory);

    /// <summary>The prefix, for messages.</summary>
    public string Name => NameOf(Prefix);

    /// <summary>The header of the last <see cref="ReadAsync"/>.</summary>
    public ResponseHeader Header { get; private set; } = new();

    /// <summary>Renews the leases of all keys, so that a lease can serve all keys with its TTL. Null if they are to expire.</summary>
    public LeaseRenewer? Renewer { get; init; }

    private V3KeyRange Range => V3KeyRange.Prefix(BytesOf(Prefix));

    public static string PrefixOf(string directory) => directory.Length == 0 || directory.EndsWith('/') ? directory : $"{directory}/";

    public static string NameOf(string prefix) => prefix.Length == 0 ? "v3" : $"the v3 prefix {SingleLine.Escape(prefix)}";

    /// <summary>Computes the changes. v3 has no directories, so their order does not matter.</summary>
    public static IReadOnlyList<SubtreeChange> Diff(IReadOnlyList<SubtreeEntry> existing, IReadOnlyList<SubtreeEntry> wanted, bool prune)
    {
        var before = existing.ToDictionary(entry => entry.Path, StringComparer.Ordinal);
        var removed = prune ? existing.ExceptBy(wanted.Select(entry => entry.Path), entry => entry.Path, StringComparer.Ordinal) : [];
        return
        [
            .. removed.Select(entry => new SubtreeChange(entry, After: null) { IsV3 = true }),
            .. wanted.Where(entry => before.GetValueOrDefault(entry.Path)?.IsSameAs(entry) != true)
                .Select(entry => new SubtreeChange(before.GetValueOrDefault(entry.Path), entry) { IsV3 = true }),
        ];
    }

    /// <summary>Reads all keys at one revision.</summary>
    public async Task<IReadOnlyList<SubtreeEntry>> ReadAsync() => await StreamAsync().ToListAsync();

    /// <summary>The same, a page at a time.</summary>
    public async IAsyncEnumerable<SubtreeEntry> StreamAsync()
    {
        Renewer?.ForgetLosses();
        var ttls = new Dictionary<long, long>();
        var pages = client.Keys.RangePagesAsync(new() { Key = Range.Key, RangeEnd = Range.End });
        await foreach (var page in pages.ShowProgress(progress, "reading"))
        {
            Header = page.Header;
            foreach (var key in page.Kvs)
            {
                yield return await EntryOfAsync(key, ttls);
            }
        }

        foreach (var lease in ttls.Keys)
        {
            Renewer?.Add(lease);
        }
    }

    /// <summary>Yields the changes after the last <see cref="ReadAsync"/>, with at most one per key in each batch.</summary>
    public async IAsyncEnumerable<IReadOnlyList<SubtreeChange>> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new WatchCreateRequest { Key = Range.Key, RangeEnd = Range.End, StartRevision = Header.Revision + 1 };
        await foreach (var response in client.Watch(request).WithCancellation(cancellationToken))
        {
            var (changes, ttls) = (new List<SubtreeChange>(), new Dictionary<long, long>());
            foreach (var change in response.Events.Reverse().DistinctBy(change => change.Kv.Key).Reverse())
            {
                var entry = await EntryOfAsync(change.Kv, ttls, isFollowed: true);
                changes.Add(change.Type == Event.Types.EventType.Put ? new(Before: null, entry) : new(entry, After: null));
            }

            yield return changes;
        }
    }

    /// <summary>Checks that the server accepts the largest change, by sending it with a condition that never holds.</summary>
    /// <exception cref="CommandException">It does not.</exception>
    public async Task CheckSizeAsync(IReadOnlyList<SubtreeChange> changes)
    {
        if (changes.Count <= 1)
        {
            return;
        }

        var largest = changes.MaxBy(change => RequestOf(change, lease: 0).CalculateSize())!; // There are some.
        var key = Prefix + largest.Path;
        var never = new Compare
        {
            Key = BytesOf(key),
            Target = Compare.Types.CompareTarget.Version,
            Result = Compare.Types.CompareResult.Less,
            Version = 0,
        };
        try
        {
            var txn = new TxnRequest { Compare = { never }, Success = { RequestOf(largest, lease: 0) } };
            await client.Keys.TxnAsync(txn);
        }
        catch (NetcdV3Exception problem)
        {
            throw new CommandException(
                ExitCode.ServerError, $"Nothing was changed: the write of {SingleLine.Escape(key)} would fail.\nError:  {problem.Message}");
        }
    }

    /// <summary>Applies the changes in transactions, and shows the progress.</summary>
    /// <exception cref="CommandException">A transaction failed. The message says how many changes were applied.</exception>
    public async Task ApplyAsync(IReadOnlyList<SubtreeChange> changes)
    {
        using var step = progress.Begin("writing", ProgressUnit.Keys, changes.Count);
        var done = 0;
        try
        {
            await new BatchWriter<SubtreeChange>(static change => change.Path.Length + (change.After?.Value?.Length ?? 0), WriteAsync)
                .WriteAsync(changes);
        }
        catch (NetcdV3Exception problem)
        {
            _leasesByTtl.Clear();
            throw V3Clients.ErrorOf(
                problem, $"{done} of {changes.Count} changes are made; the next is of {SingleLine.Escape(Prefix + changes[done].Path)}.\n");
        }

        async Task WriteAsync(IReadOnlyList<SubtreeChange> batch)
        {
            var txn = new TxnRequest();
            foreach (var change in batch)
            {
                txn.Success.Add(RequestOf(change, await LeaseOfAsync(change.After?.TimeToLive)));
            }

            await client.Keys.TxnAsync(txn);
            done += batch.Count;
            step.Add(batch.Count);
            if (Renewer is null)
            {
                _leasesByTtl.Clear();
            }
        }
    }

    private static ByteString BytesOf(string text) => UnsafeByteOperations.UnsafeWrap(ArgumentBytes.Encode(text));

    /// <param name="key">The key.</param>
    /// <param name="ttls">Caches the TTL of each lease.</param>
    /// <param name="isFollowed">Whether to use the granted TTL, of which there are few, instead of the remaining one.</param>
    private async Task<SubtreeEntry> EntryOfAsync(KeyValue key, Dictionary<long, long> ttls, bool isFollowed = false)
    {
        if (key.Lease != 0 && !ttls.ContainsKey(key.Lease))
        {
            var lease = await client.Leases.TimeToLiveAsync(new LeaseTimeToLiveRequest { ID = key.Lease });
            ttls[key.Lease] = Math.Max(1, isFollowed ? lease.GrantedTTL : lease.TTL);
        }

        return new SubtreeEntry(
            ArgumentBytes.Decode(key.Key.Span[ArgumentBytes.Encode(Prefix).Length..]), ArgumentBytes.Decode(key.Value.Span),
            key.Lease == 0 ? null : ttls[key.Lease]);
    }

    private async Task<long> LeaseOfAsync(long? timeToLive)
    {
        var lease = 0L;
        if (timeToLive is { } ttl && !(_leasesByTtl.TryGetValue(ttl, out lease) && Renewer?.Renews(lease) != false))
        {
            lease = _leasesByTtl[ttl] = Renewer is null
                ? (await client.Leases.GrantAsync(new LeaseGrantRequest { TTL = ttl })).ID
                : await Renewer.GrantAsync(ttl);
        }

        return lease;
    }

    private RequestOp RequestOf(SubtreeChange change, long lease) => change.After is { } entry
        ? new() { RequestPut = new PutRequest { Key = BytesOf(Prefix + change.Path), Value = BytesOf(entry.Value!), Lease = lease } }
        : new() { RequestDeleteRange = new DeleteRangeRequest { Key = BytesOf(Prefix + change.Path) } };
}
