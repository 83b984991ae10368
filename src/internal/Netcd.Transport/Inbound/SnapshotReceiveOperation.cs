using System.Text;
using Netcd.Http;
using Netcd.Raft;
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
        try
        {
            await snapshot.DeliverAsync(local.Receiver, exchange.Aborted);
            local.Statistics.RecordReceived(snapshot.Message?.From ?? MemberId.None, snapshot.DataBytes);
            TransportLog.SnapshotReceived(local.Logger, snapshot.Message?.Snapshot?.Id.Index ?? 0, from);
            return null;
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            TransportLog.SnapshotNotReceived(local.Logger, from, failure.Message);
            return failure.Message;
        }
    }
}
