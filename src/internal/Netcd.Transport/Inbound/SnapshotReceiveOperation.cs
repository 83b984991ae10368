using System.Text;
using Netcd.Http;
using Netcd.Raft;
using Netcd.Transport.Statistics;
using Netcd.Wire;

namespace Netcd.Transport.Inbound;

/// <summary>Receives a snapshot and logs the outcome.</summary>
internal static class SnapshotReceiveOperation
{
    /// <summary>Returns null once the snapshot is on disk, or the reason why it could not be saved.</summary>
    /// <exception cref="WireFormatException">The input is not a snapshot message.</exception>
    public static async Task<string?> RunAsync(SnapshotMessageReader snapshot, HttpExchange exchange, LocalMember local)
    {
        var from = PeerAdmission.Sanitize(Encoding.ASCII.GetString(exchange.Header("X-Server-From"u8)));
        TransportLog.SnapshotReceiving(local.Logger, from);

        // Only a known sender is reported, so that no request adds a series.
        var reportEnd = local.Statistics.Traffic().FirstOrDefault(peer => peer.Member.ToString() == from) is { } sender
            ? new SnapshotTransfer(sender.Member, IsSent: false).Start(local.Options.Snapshots, local.Time)
            : null;
        var isReceived = false;
        try
        {
            await snapshot.DeliverAsync(local.Receiver, exchange.Aborted);
            isReceived = true;
            local.Statistics.RecordReceived(snapshot.Message?.From ?? MemberId.None, snapshot.DataBytes);
            TransportLog.SnapshotReceived(local.Logger, snapshot.Message?.Snapshot?.Id.Index ?? 0, from);
            return null;
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            TransportLog.SnapshotNotReceived(local.Logger, from, failure.Message);
            return failure.Message;
        }
        finally
        {
            reportEnd?.Invoke(isReceived);
        }
    }
}
