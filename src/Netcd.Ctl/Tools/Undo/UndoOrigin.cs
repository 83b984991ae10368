using System.Net;
using System.Text;
using Grpc.Core;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Past;
using Netcd.Mvcc;
using Netcd.Server.Backup.Archive;
using KeyRange = Netcd.Mvcc.Requests.KeyRange;

namespace Netcd.Ctl.Tools.Undo;

/// <summary>Finds out whether a cluster has written a backup, or was restored from its data. A restore gives it a new ID.</summary>
internal static class UndoOrigin
{
    private const int SampleKeys = 20;
    private const int SharedKeysMin = 3;
    private const long Margin = (long)RestoreBump.Margin;

    /// <summary>Refuses a cluster that the source does not come from. Call it at a point in time.</summary>
    public static async Task RequireOwnAsync(Invocation call, PastSource source, NetcdV3Client client, byte[] prefix, UndoReport report)
    {
        if (call.Flags.Switch("other-cluster"))
        {
            return;
        }

        if (source is BackupSource backup && !await IsOwnV3Async(backup, client, prefix))
        {
            Refuse(report, backup);
        }
        else if (source is SnapshotSource file && !await IsOwnAsync(file, client, prefix))
        {
            report.Refuse(
                ExitCode.BadArguments,
                $"the cluster at the endpoints shows no sign that {SingleLine.Escape(file.Path)} comes from it. Check --endpoints and "
                    + "--snapshot. If both are meant, add --other-cluster.");
        }
    }

    public static void Refuse(UndoReport report, BackupSource source) => report.Refuse(
        ExitCode.BadArguments,
        $"the backup is history {source.Coverage.TimelineId} of cluster {source.State.Span.Chain.Cluster:x}. The cluster at the endpoints "
            + "does not write it, and shows no sign of being restored from it. Check --endpoints and --backup-url. If both are meant, add "
            + "--other-cluster.");

    public static async Task<bool> IsOwnV3Async(BackupSource source, NetcdV3Client client, byte[] prefix)
    {
        var (span, archived) = (source.State.Span, source.State.Replay.V3Store);
        var range = V3KeyRange.Prefix(prefix);
        var header = (await client.Keys.RangeAsync(new() { Key = range.Key, CountOnly = true })).Header;
        var raised = span.Last.Revision + Margin; // A restore compacts there.
        var isWriter = source.IsWrittenBy($"{header.ClusterId:x}");
        if ((isWriter && source.KnowsOwnTimeline) || (await HasAsync(raised) && !await HasAsync(raised - 1)))
        {
            return true;
        }

        // Two etcd clusters that were started with the same flags have the same ID. Keys that differ at one revision tell them apart.
        if (isWriter)
        {
            var sample = await SampleAsync(client, prefix, revisionMax: 0, archived.CurrentRevision) is { Count: > 0 } then
                ? then
                : await SampleAsync(client, prefix, revisionMax: 0);
            return AreShared([.. sample.Where(pair => pair.ModRevision <= archived.CurrentRevision).Select(IsArchived).OfType<bool>()]);
        }

        // Keys keep their revisions. Unless those were raised, two young clusters may have an identical one.
        var matches = (await SampleAsync(client, prefix, archived.CurrentRevision)).Select(IsArchived).OfType<bool>().ToList();
        return matches.Contains(true) && (header.Revision >= span.First.Revision + Margin || AreShared(matches));

        async Task<bool> HasAsync(long revision) =>
            await TryReadAsync(client, new() { Key = range.Key, Revision = revision, CountOnly = true }) is not null;

        // Null if a compaction has taken what could be compared.
        bool? IsArchived(KeyValue pair) => archived.Range(new(KeyRange.Of(pair.Key.Memory)) { Revision = pair.ModRevision }) switch
        {
            V3Result.Found then => pair.Equals(PairOf(then)),
            _ => PairOf(archived.Range(new(KeyRange.Of(pair.Key.Memory)))) is { } last && last.ModRevision <= pair.ModRevision
                ? pair.Equals(last)
                : null,
        };

        static KeyValue? PairOf(V3Result result) =>
            result is V3Result.Found { Keys: [var record] } ? KeyValue.Parser.ParseFrom(record.ReadStored()) : null;
    }

    /// <summary>Reads a few keys, oldest first.</summary>
    /// <param name="client">The cluster.</param>
    /// <param name="prefix">Where to look if the user may not read all keys.</param>
    /// <param name="revisionMax">They have not changed after this revision; 0 for any.</param>
    /// <param name="revision">They are read at this revision, if the cluster has it; 0 for the present.</param>
    private static async Task<List<KeyValue>> SampleAsync(NetcdV3Client client, byte[] prefix, long revisionMax, long revision = 0)
    {
        var response = await ReadAsync(V3KeyRange.All) ?? await ReadAsync(V3KeyRange.Prefix(prefix));
        return [.. response?.Kvs.OrderBy(static pair => pair.ModRevision) ?? Enumerable.Empty<KeyValue>()];

        Task<RangeResponse?> ReadAsync(V3KeyRange keys) => TryReadAsync(
            client, new() { Key = keys.Key, RangeEnd = keys.End, Revision = revision, MaxModRevision = revisionMax, Limit = SampleKeys });
    }

    /// <summary>After the restore of a snapshot file, the cluster's own writes take revisions that the source has used too.</summary>
    /// <param name="matches">Whether the source has each key of a sample.</param>
    private static bool AreShared(List<bool> matches)
    {
        var shared = matches.TakeWhile(static isArchived => isArchived).Count();
        return shared == matches.Count || (shared >= SharedKeysMin && shared > matches.Count / 2);
    }

    /// <param name="source">The backup, at the point in time.</param>
    /// <param name="options">The cluster.</param>
    /// <param name="undone">The key to undo.</param>
    /// <param name="index">The cluster's index.</param>
    public static async Task<bool> IsOwnV2Async(BackupSource source, NetcdClientOptions options, string undone, ulong index)
    {
        var (span, root) = (source.State.Span, source.State.FindV2([]));
        var reader = default(ResponseReader);
        using var client = new NetcdClient(options with { Wrap = inner => reader = new(options.Wrap?.Invoke(inner) ?? inner) });
        await client.Members.ListAsync();
        if (source.IsWrittenBy(reader?.ClusterId))
        {
            return true;
        }

        // Keys keep their indexes, as in v3.
        var isRaised = index >= span.First.V2Index + RestoreBump.Margin;
        var old = await SampleV2Async(client, undone, source.State.Point.V2Index);
        if (old.Count > 0 || !isRaised)
        {
            return old.Exists(IsArchived) && (isRaised || old.TrueForAll(IsArchived));
        }

        // No key is left, but the events of a restored cluster begin at its raised index. This watch is refused at once.
        await using var watch = client.Keys.WatchAsync(undone, new() { AfterIndex = 0 }).GetAsyncEnumerator();
        await watch.MoveNextAsync();
        return reader?.Refusal?.Contains($"[{span.Last.V2Index + RestoreBump.Margin + 1}/", StringComparison.Ordinal) == true;

        bool IsArchived(KeyNode key) => key.Key.Split('/', StringSplitOptions.RemoveEmptyEntries)
            .Aggregate(root, static (parent, name) => parent?.Child(Encoding.UTF8.GetBytes(name))) is { Value: { } value } node
            && (node.CreatedIndex, node.ModifiedIndex, Encoding.UTF8.GetString(value)) == (key.CreatedIndex, key.ModifiedIndex, key.Value);
    }

    /// <summary>Finds keys that have not changed since an index, in a few directories that the user may read.</summary>
    private static async Task<List<KeyNode>> SampleV2Async(NetcdClient client, string first, ulong index)
    {
        var old = new List<KeyNode>();
        var pending = new Stack<string>(["/", first]);
        for (var reads = 0; reads < SampleKeys && old.Count < SampleKeys && pending.TryPop(out var key); reads++)
        {
            try
            {
                var node = (await client.Keys.GetAsync(key)).Node;
                old.AddRange(node.Nodes.Append(node).Where(found => !found.IsDirectory && found.ModifiedIndex <= index));
                foreach (var directory in node.Nodes.Where(found => found.IsDirectory && found.CreatedIndex <= index))
                {
                    pending.Push(directory.Key);
                }
            }
            catch (NetcdException refused) when (refused.StatusCode is < HttpStatusCode.InternalServerError)
            {
                // It is gone, or not the user's.
            }
        }

        return old;
    }

    /// <summary>The file does not name its cluster. But what the cluster had at the file's last revision must be in it.</summary>
    /// <remarks>The members come last, since clusters that were started with the same flags have the same IDs.</remarks>
    private static async Task<bool> IsOwnAsync(SnapshotSource file, NetcdV3Client client, byte[] prefix)
    {
        var sample = await SampleAsync(client, prefix, revisionMax: 0, file.LastRevision) is { Count: > 0 } then
            ? then
            : (await SampleAsync(client, prefix, revisionMax: 0)).FindAll(pair => pair.CreateRevision <= file.LastRevision);
        var old = sample.FindAll(pair => pair.ModRevision <= file.LastRevision);
        var saved = file.ReadAtEnd(KeySelection.Of(sample.Select(static pair => pair.Key)));
        var probe = new RangeRequest { Key = V3KeyRange.Prefix(prefix).Key, CountOnly = true };
        return old.Count > 0
            ? AreShared(old.ConvertAll(saved.Contains))
            : sample.TrueForAll(pair => saved.Exists(one => one.Key == pair.Key && one.CreateRevision == pair.CreateRevision))
                && file.HasMember((await client.Keys.RangeAsync(probe)).Header.MemberId);
    }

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

    private sealed class ResponseReader(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        public string? ClusterId { get; private set; }

        public string? Refusal { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            ClusterId = response.Headers.TryGetValues("X-Etcd-Cluster-Id", out var values) ? values.First() : ClusterId;
            if (response.StatusCode == HttpStatusCode.BadRequest)
            {
                Refusal = await response.Content.ReadAsStringAsync(cancellationToken);
            }

            return response;
        }
    }
}
