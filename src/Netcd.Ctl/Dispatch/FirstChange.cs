using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Client.Watching;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Dispatch;

/// <summary>Chooses the API of <c>watch KEY</c> on an empty cluster, by watching the key in both.</summary>
internal static class FirstChange
{
    /// <summary>Returns the API in which the key changes first, and the flag with which its <c>watch</c> begins at that change.</summary>
    public static async Task<(EtcdApi Api, string[] Flags)> WaitAsync(Invocation call, string key)
    {
        using var cluster = V2Session.OpenAsGuest(call);
        using var client = V3Clients.Open(cluster.Options);
        using var stop = new CancellationTokenSource();
        var (v2, v3) = (WatchV2Async(cluster.Client, V2KeyInvocation.Clean(key), stop.Token), WatchV3Async(client, key, stop.Token));
        try
        {
            return await Task.WhenAny(v2, v3) == v2 && await v2 is { } index
                ? (EtcdApi.V2, [$"--after-index={index - 1}"])
                : (EtcdApi.V3, [$"--rev={await v3}"]);
        }
        finally
        {
            await stop.CancelAsync();
            await ((Task)Task.WhenAll(v2, v3)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns the index of the first change of a value; null once v2 refuses a guest, as v3's authentication makes it.</summary>
    private static async Task<long?> WatchV2Async(NetcdClient client, string key, CancellationToken stop)
    {
        try
        {
            var (_, index) = await client.Keys.FindAsync(key, new ReadOptions(), mayBeBelowKey: true, stop);
            await foreach (var change in client.Keys.WatchAsync(key, new WatchOptions { AfterIndex = index }, stop))
            {
                if (change is KeyChanged { Event.Node: { IsDirectory: false } node })
                {
                    return (long)node.ModifiedIndex;
                }
            }
        }
        catch (NetcdException)
        {
            // The watch of v3 decides.
        }

        return null;
    }

    /// <summary>Returns the revision of the first change. After a failure, the command repeats the watch, and reports it.</summary>
    private static async Task<long> WatchV3Async(NetcdV3Client client, string key, CancellationToken stop)
    {
        var next = 0L;
        try
        {
            var request = new WatchCreateRequest { Key = ByteString.CopyFrom(ArgumentBytes.Encode(key)) };
            await foreach (var response in client.Watch(request).WithCancellation(stop))
            {
                if (response.Events is [var first, ..])
                {
                    return first.Kv.ModRevision;
                }

                next = next == 0 ? response.Header.Revision + 1 : next;
            }
        }
        catch (NetcdV3Exception)
        {
            // It may have a login, which this watch lacks.
        }

        return next;
    }
}
