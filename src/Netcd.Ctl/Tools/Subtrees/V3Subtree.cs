using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>The v3 keys with a prefix. Bytes that are not UTF-8 are kept in the entries as <see cref="ArgumentBytes"/> does.</summary>
/// <param name="client">The client of the cluster.</param>
/// <param name="directory">Empty for all keys. Otherwise a slash is added if it lacks one, so that files fit both APIs.</param>
internal sealed class V3Subtree(NetcdV3Client client, string directory)
{
    /// <summary>The longest TTL that a server grants.</summary>
    public const long TtlSecondsMax = 9_000_000_000;

    private const int BatchKeys = 100; // Servers allow 128 operations in a transaction by default.
    private const int BatchChars = 256 * 1024;

    private static readonly TimeSpan RenewalCheckInterval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<long, long> _leasesByTtl = [];
    private readonly ConcurrentDictionary<long, TimeSpan> _renewals = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private volatile TaskCompletionSource _leaseLost = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string Prefix { get; } = directory.Length == 0 || directory.EndsWith('/') ? directory : $"{directory}/";

    /// <summary>The prefix, for messages.</summary>
    public string Name => Prefix.Length == 0 ? "v3" : $"the v3 prefix {SingleLine.Escape(Prefix)}";

    /// <summary>The header of the last <see cref="ReadAsync"/>.</summary>
    public ResponseHeader Header { get; private set; } = new();

    /// <summary>Whether <see cref="RenewLeasesAsync"/> runs, so that a lease can serve all keys with its TTL.</summary>
    public bool RenewsLeases { get; init; }

    /// <summary>Completes when a renewal after the last <see cref="ReadAsync"/> finds its lease gone, and so its keys.</summary>
    public Task LeaseLost => _leaseLost.Task;

    private V3KeyRange Range => V3KeyRange.Prefix(BytesOf(Prefix));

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
    /// <exception cref="CommandException">A request failed.</exception>
    public async Task<IReadOnlyList<SubtreeEntry>> ReadAsync()
    {
        _leaseLost = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var (entries, ttls) = (new List<SubtreeEntry>(), new Dictionary<long, long>());
        try
        {
            await foreach (var page in client.Keys.RangePagesAsync(new() { Key = Range.Key, RangeEnd = Range.End }))
            {
                Header = page.Header;
                foreach (var key in page.Kvs)
                {
                    entries.Add(await EntryOfAsync(key, ttls));
                }
            }

            foreach (var lease in RenewsLeases ? ttls.Keys : Enumerable.Empty<long>())
            {
                _renewals.TryAdd(lease, TimeSpan.Zero);
            }

            return entries;
        }
        catch (NetcdV3Exception problem)
        {
            throw ApiChoice.ErrorOf(problem);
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

    /// <summary>Checks that the server accepts the largest transaction, by sending it with a condition that never holds.</summary>
    /// <exception cref="CommandException">It does not.</exception>
    public async Task CheckSizeAsync(IReadOnlyList<SubtreeChange> changes)
    {
        if (Batch(changes).ToArray() is not { Length: > 1 } batches)
        {
            return;
        }

        var largest = batches.MaxBy(batch => batch.Sum(change => RequestOf(change, lease: 0).CalculateSize()))!;
        var key = Prefix + largest[0].Path;
        var never = new Compare
        {
            Key = BytesOf(key),
            Target = Compare.Types.CompareTarget.Version,
            Result = Compare.Types.CompareResult.Less,
            Version = 0,
        };
        try
        {
            var txn = new TxnRequest { Compare = { never }, Success = { largest.Select(change => RequestOf(change, lease: 0)) } };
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
    public async Task ApplyAsync(IReadOnlyList<SubtreeChange> changes, Terminal console)
    {
        using var progress = new ProgressLine(console, changes.Count);
        var done = 0;
        try
        {
            foreach (var batch in Batch(changes))
            {
                var txn = new TxnRequest();
                foreach (var change in batch)
                {
                    txn.Success.Add(RequestOf(change, await LeaseOfAsync(change.After?.TimeToLive)));
                }

                await client.Keys.TxnAsync(txn);
                progress.Show(done += txn.Success.Count);
                if (!RenewsLeases)
                {
                    _leasesByTtl.Clear();
                }
            }
        }
        catch (NetcdV3Exception problem)
        {
            _leasesByTtl.Clear();
            throw ApiChoice.ErrorOf(
                problem, $"{done} of {changes.Count} changes are made; the next is of {SingleLine.Escape(Prefix + changes[done].Path)}.\n");
        }
    }

    /// <summary>Renews the leases of all keys until it is canceled. A watch shows the expiry of a lease, but not its renewals.</summary>
    public async Task RenewLeasesAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(RenewalCheckInterval, cancellationToken);
            await Parallel.ForEachAsync(_renewals.Where(lease => lease.Value <= _clock.Elapsed), cancellationToken, async (lease, stop) =>
            {
                try
                {
                    var ttl = (await client.Leases.KeepAliveOnceAsync(lease.Key, stop)).TTL;
                    _renewals[lease.Key] = _clock.Elapsed + TimeSpan.FromSeconds(ttl / 3.0);
                }
                catch (NetcdV3Exception problem)
                {
                    if (!problem.IsTransient && _renewals.TryRemove(lease.Key, out _) && problem.Message == V3Errors.LeaseNotFound)
                    {
                        _leaseLost.TrySetResult();
                    }
                }
            });
        }
    }

    private static ByteString BytesOf(string text) => UnsafeByteOperations.UnsafeWrap(ArgumentBytes.Encode(text));

    private static IEnumerable<List<SubtreeChange>> Batch(IReadOnlyList<SubtreeChange> changes)
    {
        var (batch, chars) = (new List<SubtreeChange>(), 0);
        foreach (var change in changes)
        {
            var size = change.Path.Length + (change.After?.Value?.Length ?? 0);
            if (batch.Count == BatchKeys || (batch.Count > 0 && chars + size > BatchChars))
            {
                yield return batch;
                (batch, chars) = ([], 0);
            }

            batch.Add(change);
            chars += size;
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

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
        if (timeToLive is { } ttl && !(_leasesByTtl.TryGetValue(ttl, out lease) && _renewals.ContainsKey(lease)))
        {
            lease = _leasesByTtl[ttl] = (await client.Leases.GrantAsync(new LeaseGrantRequest { TTL = ttl })).ID;
            _renewals[lease] = _clock.Elapsed + TimeSpan.FromSeconds(ttl / 3.0);
        }

        return lease;
    }

    private RequestOp RequestOf(SubtreeChange change, long lease) => change.After is { } entry
        ? new() { RequestPut = new PutRequest { Key = BytesOf(Prefix + change.Path), Value = BytesOf(entry.Value!), Lease = lease } }
        : new() { RequestDeleteRange = new DeleteRangeRequest { Key = BytesOf(Prefix + change.Path) } };
}
