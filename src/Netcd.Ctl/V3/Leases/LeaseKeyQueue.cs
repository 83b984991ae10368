using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Client.V3.Watching;
using Netcd.Ctl.V3.Keys;

namespace Netcd.Ctl.V3.Leases;

/// <summary>The contenders for a lock or a leadership, as etcd's clients store them: <c>name/lease</c>; the oldest key wins.</summary>
internal sealed class LeaseKeyQueue(NetcdV3Client client, string name)
{
    private readonly V3KeyRange _range = V3KeyRange.Prefix(V3KeyCommands.BytesOf($"{name}/"));

    public ByteString KeyOf(long lease) => V3KeyCommands.BytesOf($"{name}/{lease:x}");

    /// <summary>Joins the queue and waits until all older keys are gone.</summary>
    /// <returns>The contender's key; no key if its lease has expired.</returns>
    public async Task<RangeResponse> WinAsync(long lease, ByteString value, CancellationToken cancellationToken)
    {
        var put = await client.Keys.PutAsync(new() { Key = KeyOf(lease), Value = value, Lease = lease }, cancellationToken)
            .ConfigureAwait(false);
        var predecessor = ByAge(RangeRequest.Types.SortOrder.Descend);
        predecessor.MaxCreateRevision = put.Header.Revision - 1;
        while (await client.Keys.RangeAsync(predecessor, cancellationToken).ConfigureAwait(false) is { Kvs: [var ahead] } found)
        {
            await WatchUntilAsync(
                new V3KeyRange(ahead.Key, ByteString.Empty), found.Header.Revision, (_, change) => IsDelete(change), cancellationToken)
                .ConfigureAwait(false);
        }

        return await client.Keys.RangeAsync(new RangeRequest { Key = KeyOf(lease) }, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reports each leader and each change of its value, until canceled.</summary>
    public async Task ObserveAsync(Action<RangeResponse> report, CancellationToken cancellationToken)
    {
        while (true)
        {
            var found = await client.Keys.RangeAsync(ByAge(RangeRequest.Types.SortOrder.Ascend), cancellationToken).ConfigureAwait(false);
            var leader = found.Kvs.Count > 0 ? new RangeResponse { Header = found.Header, Kvs = { found.Kvs } } : null;
            if (leader is null)
            {
                await WatchUntilAsync(_range, found.Header.Revision, (header, change) =>
                {
                    leader = new RangeResponse { Header = new(header) { Revision = change.Kv.ModRevision }, Kvs = { change.Kv } };
                    return true;
                }, cancellationToken).ConfigureAwait(false);
            }

            if (leader is not null)
            {
                report(leader);
                await WatchUntilAsync(new V3KeyRange(leader.Kvs[0].Key, ByteString.Empty), leader.Header.Revision, (header, change) =>
                {
                    if (!IsDelete(change))
                    {
                        report(new RangeResponse { Header = header, Kvs = { change.Kv }, More = found.More, Count = found.Count });
                    }

                    return IsDelete(change);
                }, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static bool IsDelete(Event change) => change.Type == Event.Types.EventType.Delete;

    private RangeRequest ByAge(RangeRequest.Types.SortOrder order) =>
        new() { Key = _range.Key, RangeEnd = _range.End, SortTarget = RangeRequest.Types.SortTarget.Create, SortOrder = order, Limit = 1 };

    /// <summary>Watches the changes after a revision until one matches, or until a compaction requires a new read.</summary>
    private async Task WatchUntilAsync(
        V3KeyRange range, long revision, Func<ResponseHeader, Event, bool> isLast, CancellationToken cancellationToken)
    {
        var watch = client.Watch(new WatchCreateRequest { Key = range.Key, RangeEnd = range.End, StartRevision = revision + 1 });
        try
        {
            await foreach (var response in watch.WithCancellation(cancellationToken).ConfigureAwait(false))
            {
                if (response.Events.Any(change => isLast(response.Header, change)))
                {
                    return;
                }
            }
        }
        catch (WatchCanceledException canceled) when (canceled.CompactRevision > 0)
        {
        }
    }
}
