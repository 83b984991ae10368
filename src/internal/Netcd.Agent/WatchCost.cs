using Netcd.Server.Backup;

namespace Netcd.Agent;

/// <summary>Measures the <see cref="CatchUpCost"/> on an agent's connection.</summary>
internal static class WatchCost
{
    /// <summary>A small database needs no measuring.</summary>
    public static async Task<bool> IsLowAsync(IEtcdConnection etcd, long known, AgentContext agent, CancellationToken cancellationToken)
    {
        var newest = (await etcd.ReadAsync(cancellationToken)).Revision;
        return newest - known <= agent.Options.WatchedRevisionsMax
            && ((await etcd.ReadStatusAsync(cancellationToken)).UsedBytes <= CatchUpCost.BytesMax
                || await CatchUpCost.IsLowAsync(known, newest, after => MeasureAsync(etcd, after, newest, agent.Time, cancellationToken)));
    }

    /// <summary>Returns the size of the revisions after one, at least up to another; null if a watch does not supply them.</summary>
    private static async Task<long?> MeasureAsync(
        IEtcdConnection etcd, long after, long last, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(CatchUpCost.StepTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var bytes = 0L;
        try
        {
            await foreach (var encoded in etcd.WatchAsync(after + 1, either.Token))
            {
                bytes += encoded.Length;
                switch (WatchMessage.Decode(encoded))
                {
                    case { CancelReason: not null }:
                        return null;
                    case { Events: [.., var newest] } when newest.Fields.ModRevision >= last:
                        return bytes;
                }
            }
        }
        catch (Exception failure) when (failure is EtcdException { NeedsSnapshot: true }
            || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // A revision is too large for a message, or an older etcd has dropped the deletions of the one that it has compacted.
        }

        return null;
    }
}
