using System.Net;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Transport.Statistics;

namespace Netcd.Transport.Outbound;

/// <summary>Sends snapshots to one peer, one at a time, each on its own connection. Thread-safe.</summary>
internal sealed class SnapshotSender(PeerContext contact, CancellationToken stopped)
{
    private readonly Lock _gate = new();
    private Task _sending = Task.CompletedTask;

    private LocalMember Local => contact.Local;

    /// <summary>Completes when no snapshot is in flight.</summary>
    public Task Sending
    {
        get
        {
            lock (_gate)
            {
                return _sending;
            }
        }
    }

    /// <summary>Starts sending a snapshot. Reports it as failed if another one is in flight.</summary>
    public void Send(Message message, ISnapshotContent content)
    {
        lock (_gate)
        {
            if (_sending.IsCompleted && !stopped.IsCancellationRequested)
            {
                _sending = Task.Run(() => SendAsync(message, content), CancellationToken.None);
                return;
            }
        }

        Fail(message, "another snapshot is being sent");
    }

    private async Task SendAsync(Message message, ISnapshotContent content)
    {
        var index = message.Snapshot?.Id.Index ?? 0;
        TransportLog.SnapshotSending(Local.Logger, index, contact.Member);
        var url = contact.Urls.Current;
        var reportEnd = new SnapshotTransfer(contact.Member, IsSent: true).Start(Local.Options.Snapshots, Local.Time);
        var isSent = false;
        try
        {
            var stateBytes = await PostAsync(message, content, url);
            isSent = true;
            contact.MarkActive();
            contact.Traffic.AddSent(stateBytes);
            Local.Receiver.ReportSnapshot(contact.Member, isReceived: true);
            TransportLog.SnapshotSent(Local.Logger, index, contact.Member);
        }
        catch (Exception failure) when (PeerFailures.IsPeerError(failure))
        {
            contact.Urls.MarkUnreachable(url);
            var reason = PeerFailures.Classify(failure, url);
            contact.MarkInactive("post", "sendMsgSnap", reason);
            Fail(message, reason.ToString());
        }
        catch (OperationCanceledException) when (stopped.IsCancellationRequested)
        {
            Fail(message, "the peer was removed or this member is stopping");
        }
        catch (Exception failure)
        {
            TransportLog.TaskFailed(Local.Logger, "sending a snapshot", contact.Member, failure);
            Fail(message, failure.Message);
        }
        finally
        {
            reportEnd(isSent);
        }
    }

    private void Fail(Message message, string reason)
    {
        contact.Traffic.CountFailure();
        TransportLog.SnapshotFailed(Local.Logger, message.Snapshot?.Id.Index ?? 0, contact.Member, reason);
        Local.Receiver.ReportUnreachable(contact.Member);
        Local.Receiver.ReportSnapshot(contact.Member, isReceived: false);
    }

    /// <returns>The number of state bytes sent.</returns>
    private async Task<long> PostAsync(Message message, ISnapshotContent content, Uri url)
    {
        var dialect = Local.Options.Dialect;
        var path = dialect == Dialect.Etcd23 ? "/raft" : "/raft/snapshot";
        using var request = PeerHttp.CreateRequest(HttpMethod.Post, url, path);
        PeerHeaders.Add(request, Local);
        var body = new SnapshotBody(message, content, dialect, Local.Time);
        request.Content = body;
        using var response = await Local.Http.SendAsync(request, stopped);
        if (response.StatusCode != HttpStatusCode.NoContent)
        {
            await PeerErrorResponses.ThrowAsync(response, url, contact.Member, Local, stopped);
        }

        return body.StateBytes;
    }
}
