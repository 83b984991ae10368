using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output.Progress;

namespace Netcd.Ctl.V3.Keys;

/// <summary>The <c>make-mirror</c> command. It copies a prefix to another cluster, then replays each revision as a transaction.</summary>
internal static class MirrorCommand
{
    /// <summary>etcd's default for <c>--max-txn-ops</c>.</summary>
    private const int BatchPutsMax = 128;

    /// <summary>Far below the default of <c>--max-request-bytes</c>.</summary>
    private const int BatchBytesMax = 64 * 1024;

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(30);

    public static Command Command { get; } = new("make-mirror", "Makes a mirror at the destination etcd cluster")
    {
        Arguments = "[options] <destination>",
        Flags =
        [
            new(FlagKind.Text, "prefix", "Key-value prefix to mirror"),
            new(FlagKind.Text, "dest-prefix", "destination prefix to mirror a prefix to a different prefix in the destination cluster"),
            new(FlagKind.Switch, "no-dest-prefix", "mirror key-values to the root of the destination cluster"),
            new(FlagKind.Text, "dest-cert", "Identify secure client using this TLS certificate file for the destination cluster"),
            new(FlagKind.Text, "dest-key", "Identify secure client using this TLS key file"),
            new(FlagKind.Text, "dest-cacert", "Verify certificates of TLS enabled secure servers using this CA bundle"),
            new(FlagKind.Switch, "dest-insecure-transport", "Disable transport security for client connections", "true"),
            new(FlagKind.Text, "dest-user", "Destination username[:password] for authentication (prompt if password is not supplied)"),
            new(
                FlagKind.Text,
                "dest-password",
                "Destination password for authentication (if this option is used, --user option shouldn't include password)"),
            new(FlagKind.Number, "rev", "Replay the changes from this revision on, instead of copying the keys")
            {
                IsOfEtcd36 = true,
                AlsoCalled = "revision",
            },
            new(FlagKind.Unsigned, "max-txn-ops", "Most operations in one transaction (0: as many as the destination accepts)")
            {
                IsOfEtcd36 = true,
            },
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count == 1, "make-mirror takes one destination argument");
        var (from, to) = (V3KeyCommands.BytesOf(call.Flags.Text("prefix")), V3KeyCommands.BytesOf(call.Flags.Text("dest-prefix")));
        V3Exit.Require(
            to.IsEmpty || !call.Flags.Switch("no-dest-prefix"),
            "`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
        to = to.IsEmpty && !call.Flags.Switch("no-dest-prefix") ? from : to;

        using var session = new V3Session(call, waitsForever: true);
        var destination = await session.ConnectAsync(V3Target.Of(call, call.Arguments, call.Flags, "dest-", Timeout.InfiniteTimeSpan));
        var source = await session.ConnectAsync();
        var (range, revision, total) = (V3KeyRange.Prefix(from), Math.Max(call.Flags.Number("rev"), 1) - 1, 0L);
        var operationsMax = call.Flags.Unsigned("max-txn-ops") is > 0 and < int.MaxValue and var limit ? (int)limit : int.MaxValue;
        using var report = call.Clock.CreateTimer(
            _ => session.Output.Print($"{Interlocked.Read(ref total)}"), state: null, ReportInterval, ReportInterval);
        if (revision == 0)
        {
            await CopyAsync();
        }

        var watch = source.Watch(new WatchCreateRequest
        {
            Key = range.Key,
            RangeEnd = range.End,
            StartRevision = revision + 1,
            ProgressNotify = true, // So a quiet prefix resumes after the revisions of other keys were compacted.
        });
        await foreach (var response in watch)
        {
            foreach (var changes in response.Events.GroupBy(change => change.Kv.ModRevision).SelectMany(TransactionsOf))
            {
                await CommitAsync(destination, [.. changes.Select(RequestOf)]);
                Interlocked.Add(ref total, changes.Length);
            }
        }

        return V3Exit.Failure; // A watch ends only with an exception.

        async Task CopyAsync()
        {
            using var step = call.Console.Progress.Begin("copying", ProgressUnit.Keys, total: null);
            await foreach (var page in source.Keys.RangePagesAsync(new() { Key = range.Key, RangeEnd = range.End }))
            {
                revision = page.Header.Revision;
                step.Meter?.Total ??= page.Count;
                var puts = page.Kvs.Select(key => new PutRequest { Key = Rename(key.Key), Value = key.Value });
                foreach (var batch in BatchesOf(puts, Math.Min(operationsMax, BatchPutsMax)))
                {
                    await PutAsync(destination, batch);
                    Interlocked.Add(ref total, batch.Count);
                    step.Add(batch.Count);
                }
            }
        }

        // A transaction may name a key only once, but a revision can delete all keys and put one back. Its last change is what remains.
        IEnumerable<Event[]> TransactionsOf(IEnumerable<Event> changes) =>
            changes.Reverse().DistinctBy(change => change.Kv.Key).Reverse().Chunk(operationsMax);

        ByteString Rename(ByteString key) => ByteString.CopyFrom([.. to.Span, .. key.Span[from.Length..]]);

        RequestOp RequestOf(Event change) => change.Type == Event.Types.EventType.Put
            ? new() { RequestPut = new PutRequest { Key = Rename(change.Kv.Key), Value = change.Kv.Value } }
            : new() { RequestDeleteRange = new DeleteRangeRequest { Key = Rename(change.Kv.Key) } };
    }

    private static IEnumerable<List<PutRequest>> BatchesOf(IEnumerable<PutRequest> puts, int putsMax)
    {
        var (batch, bytes) = (new List<PutRequest>(), 0L);
        foreach (var put in puts)
        {
            if (batch.Count == putsMax || (batch.Count > 0 && bytes + put.CalculateSize() > BatchBytesMax))
            {
                yield return batch;
                (batch, bytes) = ([], 0);
            }

            batch.Add(put);
            bytes += put.CalculateSize();
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    /// <summary>If the destination refuses the transaction, as for its size, each key gets the put that etcdctl sends.</summary>
    private static async Task PutAsync(NetcdV3Client destination, List<PutRequest> puts)
    {
        if (puts.Count > 1)
        {
            try
            {
                await destination.Keys.TxnAsync(new() { Success = { puts.Select(static put => new RequestOp { RequestPut = put }) } });
                return;
            }
            catch (NetcdV3Exception refusal) when (!refusal.IsTransient)
            {
                // A put that is refused too reports the reason.
            }
        }

        foreach (var put in puts)
        {
            await destination.Keys.PutAsync(put);
        }
    }

    /// <summary>Commits one revision. Splits it if it exceeds the destination's limit, as the deletion of a large range does.</summary>
    private static async Task CommitAsync(NetcdV3Client destination, RequestOp[] requests)
    {
        try
        {
            await destination.Keys.TxnAsync(new TxnRequest { Success = { requests } });
        }
        catch (NetcdV3Exception failure) when (failure.Message == "etcdserver: too many operations in txn request" && requests.Length > 1)
        {
            await CommitAsync(destination, requests[..(requests.Length / 2)]);
            await CommitAsync(destination, requests[(requests.Length / 2)..]);
        }
    }
}
