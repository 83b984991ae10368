using Netcd.Disk;
using Netcd.Disk.Backend.InPlace;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Transport;

namespace Netcd.Server.Repair;

/// <summary>Mends one damaged leaf of <c>db</c> with values from any other members. The member serves meanwhile. Driver only.</summary>
internal sealed class ValueFetcher(
    RaftNode node, DataDirectory directory, ClusterMembership membership, IPeerTransport peers, MemberOptions options)
{
    private readonly Dictionary<RevisionId, byte[]> _copies = [];
    private Task _job = Task.CompletedTask;
    private IReadOnlyList<RevisionId>? _missing; // The job's result.
    private int _requests;

    /// <summary>Whether the leaf is sound again.</summary>
    public bool IsDone => _job.IsCompleted && _missing is [];

    /// <summary>Whether only a snapshot helps: the damage is of another kind, or no member has sent the values in time.</summary>
    public bool HasFailed => _job.IsCompleted && (_missing is null || _requests > 2 * options.ElectionTicks);

    public void Begin(Damage damage)
    {
        _copies.Clear();
        _requests = 0;
        Mend(damage);
    }

    /// <summary>Call it on each tick until it is done or has failed. Asks the next member for what is still missing.</summary>
    public void Tick(Damage damage)
    {
        if (!_job.IsCompleted || _missing is not { } missing)
        {
            return;
        }

        _job.GetAwaiter().GetResult(); // It is complete. This rethrows any unhandled failure.
        var others = membership.Current.Members.Keys.Where(peer => peer != node.Id && peers.ActiveSince(peer) is not null).ToList();
        _requests++;
        if (missing.All(_copies.ContainsKey))
        {
            Mend(damage);
        }
        else if (others.Count > 0)
        {
            var source = others[_requests % others.Count];
            peers.Send([.. missing.Where(id => !_copies.ContainsKey(id)).Take(ValueSource.RequestsMax).Select(id => Request(source, id))]);
        }
    }

    public void OnCopy(Message copy)
    {
        var id = ValueSource.RevisionOf(copy);
        if (_job.IsCompleted && _missing?.Contains(id) == true)
        {
            _copies[id] = copy.Context.ToArray();
        }
    }

    private Message Request(MemberId source, RevisionId id) => new()
    {
        Type = MessageType.HeartbeatResponse,
        From = node.Id,
        To = source,
        Term = node.Term,
        RejectHint = Message.ValueHint,
        Previous = new EntryId(Term: (ulong)id.Sub, Index: (ulong)id.Main),
    };

    private void Mend(Damage damage) => _job = options.Threads.Run(() =>
    {
        try
        {
            _missing = directory.Backend.Mend(damage, _copies, directory.Repairs.KeepDamagedPages);
            foreach (var id in _missing ?? [])
            {
                _copies.Remove(id); // Its sender has other keys.
            }
        }
        catch (IOException)
        {
            _missing = null; // A snapshot goes to other blocks, and logs it if that fails too.
        }
    });
}
