using System.Net;
using System.Text;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Client.V3.Watching;
using Netcd.Ctl.Output.Progress;

namespace Netcd.Ctl.Tools.Usage;

/// <summary>Reads the keys of a running cluster into a <see cref="UsageCounter"/>.</summary>
internal static class LiveUsage
{
    /// <summary>Counts the v2 keys with a prefix. Returns false if the cluster does not serve v2.</summary>
    public static async Task<bool> ReadV2Async(NetcdClient client, string prefix, UsageCounter counter)
    {
        try
        {
            var directory = prefix[..(prefix.LastIndexOf('/') + 1)];
            var top = await client.Keys.GetAsync(directory, new ReadOptions { Recursive = true });
            for (var pending = new Stack<KeyNode>([top.Node]); pending.TryPop(out var node);)
            {
                if (!node.IsDirectory)
                {
                    counter.Add(Encoding.UTF8.GetBytes(node.Key), Encoding.UTF8.GetByteCount(node.Value ?? ""), isTombstone: false);
                }

                foreach (var child in node.Nodes)
                {
                    pending.Push(child);
                }
            }

            return true;
        }
        catch (NetcdException missing) when (
            missing.StatusCode == HttpStatusCode.NotFound || missing.ErrorCode == NetcdErrorCode.NotADirectory)
        {
            return missing.ErrorCode != NetcdErrorCode.None;
        }
    }

    /// <summary>Counts the keys at the compacted revision, and then every event up to <paramref name="revision"/>.</summary>
    /// <returns>False if the user may not watch all keys, so that only the current ones are counted.</returns>
    public static async Task<bool> ReadV3Async(
        NetcdV3Client client, byte[] prefix, long revision, UsageCounter counter, ProgressLine progress)
    {
        try
        {
            await ReadEventsAsync(client, from: 1, revision, counter, progress);
        }
        catch (WatchCanceledException compacted) when (compacted.CompactRevision > 0 && counter.IsEmpty)
        {
            await ReadKeysAsync(client, prefix, compacted.CompactRevision, counter, progress);
            await ReadEventsAsync(client, compacted.CompactRevision + 1, revision, counter, progress);
        }
        catch (WatchCanceledException) when (counter.IsEmpty)
        {
            await ReadKeysAsync(client, prefix, revision, counter, progress);
            return false;
        }

        return true;
    }

    private static async Task ReadKeysAsync(NetcdV3Client client, byte[] prefix, long revision, UsageCounter counter, ProgressLine progress)
    {
        var range = V3KeyRange.Prefix(ByteString.CopyFrom(prefix));
        var request = new RangeRequest { Key = range.Key, RangeEnd = range.End, Revision = revision };
        await foreach (var page in client.Keys.RangePagesAsync(request).ShowProgress(progress, "reading the keys"))
        {
            foreach (var key in page.Kvs)
            {
                counter.Add(key.Key.Span, key.Value.Length, isTombstone: false);
            }
        }
    }

    /// <remarks>It watches all keys: only then does each revision have an event, which shows when the last one has arrived.</remarks>
    private static async Task ReadEventsAsync(NetcdV3Client client, long from, long to, UsageCounter counter, ProgressLine progress)
    {
        if (to < Math.Max(from, 2)) // Revision 1 is the empty store.
        {
            return;
        }

        using var step = progress.Begin("reading the changes", ProgressUnit.Revisions, to - from + 1);
        var request = new WatchCreateRequest { Key = V3KeyRange.All.Key, RangeEnd = V3KeyRange.All.End, StartRevision = from };
        await foreach (var response in client.Watch(request))
        {
            foreach (var change in response.Events.Where(change => change.Kv.ModRevision <= to))
            {
                counter.Add(change.Kv.Key.Span, change.Kv.Value.Length, change.Type == Event.Types.EventType.Delete);
            }

            if (response.Events is [.., var last])
            {
                if (last.Kv.ModRevision >= to)
                {
                    return;
                }

                step.Set(last.Kv.ModRevision - from + 1, to - from + 1);
            }
        }
    }
}
