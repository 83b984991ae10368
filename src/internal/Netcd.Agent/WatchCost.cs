using Netcd.Server.Backup;

namespace Netcd.Agent;

/// <summary>Measures the <see cref="CatchUpCost"/> on an agent's connection.</summary>
internal static class WatchCost
{
    /// <summary>Decides, and measures a watch before it is chosen. A small database needs no measuring.</summary>
    public static async Task<Resumption> DecideAsync(
        IEtcdConnection etcd, BackupEnd? end, MemberFacts member, AgentContext agent, CancellationToken cancellationToken)
    {
        if (end is not null && Resumption.Decide(end, member) is Resumption.Watch)
        {
            var newest = (await etcd.ReadAsync(cancellationToken)).Revision;
            var isLow = newest - end.Revision <= agent.Options.WatchedRevisionsMax
                && ((await etcd.ReadStatusAsync(cancellationToken)).UsedBytes <= CatchUpCost.BytesMax || await CatchUpCost.IsLowAsync(
                    end.Revision, newest, after => MeasureAsync(etcd, after, newest, agent.Time, cancellationToken)));
            member = member with { NeedsSnapshot = !isLow };
        }

        return Resumption.Decide(end, member);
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
