using Netcd.Disk;
using Netcd.Disk.Backend.InPlace;
using Netcd.Raft.Messages;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Transport;

namespace Netcd.Server.Repair;

/// <summary>Sends single values of <c>db</c> to a member whose own are damaged. Driver only.</summary>
/// <remarks>Each is verified here and there, so a member may send some while others of its own are damaged, or
/// while it has only the <c>db</c> that it has set aside.</remarks>
internal sealed class ValueSource(DataDirectory directory, IPeerTransport peers, DriverInbox inbox, MemberOptions options)
{
    /// <summary>Further requests are dropped while so many are being served. Their sender repeats them.</summary>
    public const int RequestsMax = 256;

    private readonly Queue<Message> _requests = [];

    public static RevisionId RevisionOf(Message message) => new((long)message.Previous.Index, (long)message.Previous.Term);

    public void OnRequest(Message request)
    {
        if (directory.KeepsV3Data && _requests.Count < RequestsMax
            && !_requests.Any(other => other.From == request.From && other.Previous == request.Previous))
        {
            _requests.Enqueue(request);
            if (_requests.Count == 1)
            {
                Read(request);
            }
        }
    }

    private void Read(Message request) => _ = options.Threads.Run(() =>
    {
        var value = TryCopy(RevisionOf(request));
        inbox.Post(() => Respond(value));
    });

    private byte[]? TryCopy(RevisionId id)
    {
        try
        {
            return directory.Backend.Copy(id) ?? directory.Repairs.CopyValue(id, isAside: true);
        }
        catch (IOException)
        {
            return null; // The read has reported the damage.
        }
    }

    private void Respond(byte[]? value)
    {
        var request = _requests.Dequeue();
        if (value is { Length: > 0 })
        {
            peers.Send([request with { From = request.To, To = request.From, Context = value }]);
        }

        if (_requests.TryPeek(out var next))
        {
            Read(next);
        }
    }
}
