using System.Runtime.CompilerServices;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Namespaces;
using Netcd.Client.V3.Transactions;

namespace Netcd.Client.V3.Updates;

/// <summary>Repeats a conditional transaction until it has no conflict. Each attempt costs the cluster an entry of its log.</summary>
internal static class ReadModifyWrite
{
    /// <summary>Below the limit of a turn, which lasts through the pause.</summary>
    private static readonly TimeSpan PauseMax = UpdateQueue.StallLimit / 2;

    /// <summary>By client, because the updates are extension methods that work on any implementation of the interface.</summary>
    private static readonly ConditionalWeakTable<INetcdV3Client, UpdateQueue> Queues = [];

    /// <summary>Returns the queue that a client shares with its namespaces.</summary>
    public static UpdateQueue QueueOf(INetcdV3Client client) =>
        Queues.GetValue(NamespacedClient.RootOf(client), static root => new UpdateQueue(NetcdV3Client.TimeOf(root)));

    /// <param name="client">The client.</param>
    /// <param name="keys">The keys to read and compare.</param>
    /// <param name="contended">
    /// The keys to take a turn for. Any other key gets one only after a conflict, since updates that merely read it can run together.
    /// </param>
    /// <param name="update">Computes the steps.</param>
    /// <param name="cancellationToken">Stops the attempts.</param>
    public static async Task<V3TransactionResult> RunAsync(
        INetcdV3Client client,
        IReadOnlyList<V3Bytes> keys,
        V3Bytes[] contended,
        Func<IReadOnlyList<V3Entry?>, IEnumerable<V3Operation>> update,
        CancellationToken cancellationToken)
    {
        var (queue, time) = (QueueOf(client), NetcdV3Client.TimeOf(client));
        V3Operation[] reads = [.. keys.Select(static key => V3Operation.Get(key))];
        while (true)
        {
            using var turn = await queue.WaitAsync(FullKeysOf(keys), FullKeysOf(contended), cancellationToken).ConfigureAwait(false);
            var entries = await ReadAsync().ConfigureAwait(false);
            for (var conflicts = 1; ; conflicts++)
            {
                var started = time.GetTimestamp();
                long[] revisions = [.. entries.Select(RevisionOf)];
                var attempt = new V3Transaction()
                    .If([.. keys.Select((key, index) => V3Condition.ModRevisionIs(key, revisions[index]))])
                    .Then([.. update(entries)])
                    .Else(reads);
                var result = await client.CommitAsync(attempt, cancellationToken).ConfigureAwait(false);
                if (result.Succeeded)
                {
                    return result;
                }

                entries = EntriesOf(result);
                contended = [.. contended.Union(keys.Where((_, index) => RevisionOf(entries[index]) != revisions[index]))];
                if (!turn.Covers(FullKeysOf(contended)))
                {
                    break;
                }

                // The conflict is with another client. Every second attempt follows at once, with the entries that the conflict has
                // returned. It is ahead of that client's next update, which must read first, so a busy client cannot starve this one.
                turn.Renew();
                if (conflicts % 2 == 0)
                {
                    await Task.Delay(PauseAfter(conflicts, time.GetElapsedTime(started)), time, cancellationToken).ConfigureAwait(false);
                    turn.Renew();
                    entries = await ReadAsync().ConfigureAwait(false);
                }
            }
        }

        V3Bytes[] FullKeysOf(IEnumerable<V3Bytes> some) => [.. some.Select(key => NamespacedClient.FullKeyOf(client, key))];

        async Task<V3Entry?[]> ReadAsync() =>
            EntriesOf(await client.CommitAsync(new V3Transaction().Then(reads), cancellationToken).ConfigureAwait(false));
    }

    private static V3Entry?[] EntriesOf(V3TransactionResult reads) =>
        [.. reads.Results.Select(static read => read.Entries is [var entry] ? entry : null)];

    private static long RevisionOf(V3Entry? entry) => entry?.ModRevision ?? 0;

    /// <summary>Measures the pause in attempts, so that it fits both a fast cluster and a distant one.</summary>
    private static TimeSpan PauseAfter(int conflicts, TimeSpan attempt) =>
        TimeSpan.FromSeconds(Math.Min(attempt.TotalSeconds * (1 << Math.Min(conflicts, 16)), PauseMax.TotalSeconds))
        * (1 - (Random.Shared.NextDouble() * 0.75));
}
