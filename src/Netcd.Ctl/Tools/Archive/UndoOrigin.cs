using Grpc.Core;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Mvcc;
using Netcd.Server.Backup.Archive;
using KeyRange = Netcd.Mvcc.Requests.KeyRange;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>Finds out whether a cluster has written a backup, or was restored from its data. A restore gives it a new ID.</summary>
internal static class UndoOrigin
{
    private const int SampleKeys = 20;
    private const long Margin = (long)RestoreBump.Margin;

    public static async Task<bool> IsOwnV3Async(
        ArchiveSession session, ArchiveSpan span, MvccReader archived, NetcdV3Client client, byte[] prefix)
    {
        var range = V3KeyRange.Prefix(prefix);
        var header = (await client.Keys.RangeAsync(new() { Key = range.Key, CountOnly = true })).Header;
        var raised = span.Last.Revision + Margin; // A restore compacts there.
        if (IsWriter(session, span, $"{header.ClusterId:x}") || (await HasAsync(raised) && !await HasAsync(raised - 1)))
        {
            return true;
        }

        // Keys keep their revisions. Unless those were raised, two young clusters may have an identical one.
        var old = (await SampleAsync(V3KeyRange.All) ?? await SampleAsync(range))?.Kvs ?? [];
        return old.Any(IsArchived) && (header.Revision >= span.First.Revision + Margin || old.All(IsArchived));

        async Task<bool> HasAsync(long revision) =>
            await TryReadAsync(client, new() { Key = range.Key, Revision = revision, CountOnly = true }) is not null;

        Task<RangeResponse?> SampleAsync(V3KeyRange keys) => TryReadAsync(
            client, new() { Key = keys.Key, RangeEnd = keys.End, MaxModRevision = archived.CurrentRevision, Limit = SampleKeys });

        bool IsArchived(KeyValue pair) => archived.Range(new(KeyRange.Of(pair.Key.Memory))) is V3Result.Found { Keys: [var record] }
            && pair.Equals(KeyValue.Parser.ParseFrom(record.ReadStored()));
    }

    /// <summary>v2 has no timeline, so a raised index is the only trace of a restore.</summary>
    public static async Task<bool> IsOwnV2Async(ArchiveSession session, ArchiveSpan span, NetcdClientOptions options, ulong index)
    {
        var reader = default(ClusterIdReader);
        using var client = new NetcdClient(options with { Wrap = inner => reader = new(options.Wrap?.Invoke(inner) ?? inner) });
        await client.Members.ListAsync();
        return IsWriter(session, span, reader?.ClusterId) || index >= span.First.V2Index + RestoreBump.Margin;
    }

    /// <summary>Clusters that were started with the same flags have the same ID, so the timeline comes first.</summary>
    private static bool IsWriter(ArchiveSession session, ArchiveSpan span, string? clusterId) => session.OwnTimeline is { } own
        ? session.AllTimelines.Any(timeline => timeline.Key == own) // Any other of them was chosen with --history.
        : clusterId == $"{span.Chain.Cluster:x}";

    private static async Task<RangeResponse?> TryReadAsync(NetcdV3Client client, RangeRequest request)
    {
        try
        {
            return await client.Keys.RangeAsync(request);
        }
        catch (NetcdV3Exception refused) when (refused.Status is StatusCode.OutOfRange or StatusCode.PermissionDenied)
        {
            return null;
        }
    }

    private sealed class ClusterIdReader(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        public string? ClusterId { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            ClusterId = response.Headers.TryGetValues("X-Etcd-Cluster-Id", out var values) ? values.First() : ClusterId;
            return response;
        }
    }
}
