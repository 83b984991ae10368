using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Client.V3.Watching;
using Netcd.Ctl.Connections;
using Netcd.Server.Backup;

namespace Netcd.Ctl.Tools.Past;

/// <summary>Chooses a way to read old revisions that cannot harm an etcd member. A netcd member reads each of them once.</summary>
/// <param name="client">The cluster.</param>
/// <param name="readable">A key that the user may read.</param>
internal sealed class OldRevisionsChoice(NetcdV3Client client, ByteString readable)
{
    /// <summary>
    /// etcd sends a watch 1,000 old revisions at a time, and reads all later ones for each batch while its writes wait. The cost grows
    /// with the square of their number, so more than this many are read from a snapshot.
    /// </summary>
    private const int WatchedRevisionsMax = 10_000;

    /// <summary>Chooses for all revisions after one.</summary>
    public async Task<OldRevisionsWay> ChooseAsync(long known)
    {
        var newest = (await client.Keys.RangeAsync(new() { Key = readable, CountOnly = true })).Header.Revision;
        var areFew = newest - known <= WatchedRevisionsMax;
        return (areFew && await IsSmallAsync()) || await AreAllNetcdAsync() ? OldRevisionsWay.Watch
            : areFew && await CatchUpCost.IsLowAsync(known, newest, after => MeasureAsync(after, newest))
                ? OldRevisionsWay.WatchWithoutPrevious
            : OldRevisionsWay.Snapshot;
    }

    private async Task<bool> IsSmallAsync()
    {
        try
        {
            var status = await client.Maintenance.StatusAsync();
            return (status.DbSizeInUse > 0 ? status.DbSizeInUse : status.DbSize) <= CatchUpCost.BytesMax;
        }
        catch (NetcdV3Exception)
        {
            return false; // Some versions tell only root.
        }
    }

    /// <summary>The watch may go to any endpoint, so one etcd member among them is enough.</summary>
    private async Task<bool> AreAllNetcdAsync()
    {
        var areNetcd = await Task.WhenAll(client.Options.Endpoints.Select(IsNetcdAsync));
        return areNetcd.Contains(true) && !areNetcd.Contains(false);
    }

    /// <summary>Returns null if the endpoint is down, or is an etcd's port that serves only gRPC.</summary>
    private async Task<bool?> IsNetcdAsync(Uri endpoint)
    {
        try
        {
            using var guest = V3Clients.OpenV2AsGuest(client);
            guest.Endpoints = [endpoint];
            await guest.Statistics.GetVersionAsync();
            return await guest.Statistics.GetNetcdInfoAsync() is not null;
        }
        catch (NetcdException refused)
        {
            // Only netcd explains itself at such a port.
            return refused.Message.Contains("--listen-client-http-urls", StringComparison.Ordinal) ? true : null;
        }
    }

    private async Task<long?> MeasureAsync(long after, long last)
    {
        using var timeout = new CancellationTokenSource(CatchUpCost.StepTimeout);
        var request = new WatchCreateRequest { Key = V3KeyRange.All.Key, RangeEnd = V3KeyRange.All.End, StartRevision = after + 1 };
        var bytes = 0L;
        try
        {
            await foreach (var response in client.Watch(request).WithCancellation(timeout.Token))
            {
                bytes += response.CalculateSize();
                if (response.Events is [.., var newest] && newest.Kv.ModRevision >= last)
                {
                    return bytes;
                }
            }
        }
        catch (Exception failure) when (failure is WatchCanceledException or OperationCanceledException)
        {
            // The snapshot reports a compaction or a lack of rights.
        }

        return null;
    }
}
