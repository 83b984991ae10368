using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Tools.Migration;

namespace Netcd.Ctl.V3.Keys;

/// <summary>
/// Distinguishes a key that v3 has deleted from one that it never had. After a migration, v2 keeps the old value of the former.
/// </summary>
internal static class V3KeyHistory
{
    /// <summary>An etcd sends past events within 100 ms. It may report progress before them, and its old proxy crashes if asked.</summary>
    private static readonly TimeSpan EtcdSilence = TimeSpan.FromSeconds(1);

    /// <summary>Returns null if the history is compacted, or cannot be read.</summary>
    public static async Task<bool?> HasExistedAsync(NetcdV3Client v3, string key)
    {
        using var timeout = new CancellationTokenSource(v3.Options.RequestTimeout, v3.Options.Time);
        using var silence = new CancellationTokenSource(Timeout.InfiniteTimeSpan, v3.Options.Time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, silence.Token);
        try
        {
            var watch = v3.Watch(new WatchCreateRequest { Key = V3KeyCommands.BytesOf(key), StartRevision = 1 });
            await foreach (var response in watch.WithCancellation(stop.Token))
            {
                if (!response.Created || response.Header.Revision <= 1)
                {
                    return response.Events.Count > 0;
                }

                using var v2 = V3Clients.OpenV2AsGuest(v3);
                if (await v2.Statistics.GetNetcdInfoAsync(stop.Token) is null)
                {
                    silence.CancelAfter(EtcdSilence);
                }
                else
                {
                    await watch.RequestProgressAsync();
                }
            }
        }
        catch (Exception problem) when (problem is NetcdException or NetcdV3Exception or OperationCanceledException)
        {
            // Only the silence of an etcd says anything.
        }

        return silence.IsCancellationRequested ? false : null;
    }

    /// <summary>Whether <c>migrate</c> has filled a prefix of the key. Its state key outlives every compaction.</summary>
    public static async Task<bool> WasMigratedAsync(NetcdV3Client v3, string key)
    {
        using var timeout = new CancellationTokenSource(v3.Options.RequestTimeout, v3.Options.Time);
        for (var end = key.IndexOf('/'); end >= 0; end = key.IndexOf('/', end + 1))
        {
            try
            {
                var stateKey = V3KeyCommands.BytesOf(MigrationPlan.DefaultStateKey(key[..(end + 1)]));
                if ((await v3.Keys.RangeAsync(new RangeRequest { Key = stateKey, CountOnly = true }, timeout.Token)).Count > 0)
                {
                    return true;
                }
            }
            catch (Exception problem) when (problem is NetcdV3Exception or OperationCanceledException)
            {
                // The user may be allowed to read the state key of a longer prefix.
            }
        }

        return false;
    }
}
