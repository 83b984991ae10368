using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Netcd.Server.Backup.Archive;

namespace Netcd.Agent;

/// <summary>The queues in the agent's folder, oldest first. They outlive their connections, and the process. It blocks.</summary>
/// <remarks>
/// They are of use only once they are known to belong to a timeline. Even then, each begins with revisions that the one before it has, and
/// is compared with the backup's end before it continues that.
/// </remarks>
internal sealed class Backlog
{
    private const string ClusterNote = "queue-cluster";
    private const string TimelineNote = "queue-history";
    private const string UrlNote = "queue-url";

    private readonly Lock _gate = new();
    private readonly AgentFolder _folder;
    private readonly long _urlHash;
    private readonly List<ArrivalQueue> _queues;
    private int _lastNumber;

    public Backlog(AgentFolder folder, string url)
    {
        _folder = folder;
        _urlHash = BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(url)));
        var files = QueueFile.List(folder).ToList();
        _queues = [.. files.GroupBy(static file => file.Queue, (_, queue) => new ArrivalQueue(folder, queue))];
        _lastNumber = files.LastOrDefault().Queue;
        if (_queues.Count > 0 && folder.ReadNote(UrlNote) == _urlHash && folder.ReadNote(TimelineNote) is not 0 and var history)
        {
            Timeline = ((ulong)folder.ReadNote(ClusterNote), (uint)history);
        }
    }

    /// <summary>The timeline that the queues continue; null if that is not known.</summary>
    public (ulong Cluster, uint History)? Timeline { get; private set; }

    public IReadOnlyList<ArrivalQueue> Queues
    {
        get
        {
            using var scope = _gate.EnterScope();
            return [.. _queues];
        }
    }

    /// <summary>The last revision that has arrived, and the highest count that etcd had reached by then.</summary>
    public (long Revision, RaftCount? Raft) End => (
        Queues.Max(static queue => queue.Revision),
        Queues.Select(static queue => queue.Raft).LastOrDefault(static raft => raft is not null));

    public ArrivalQueue Begin(long position)
    {
        using var scope = _gate.EnterScope();
        _queues.Add(new ArrivalQueue(_folder, ++_lastNumber, position));
        return _queues[^1];
    }

    public void Bind(ChainName chain)
    {
        _folder.WriteNote(UrlNote, _urlHash);
        _folder.WriteNote(ClusterNote, (long)chain.Cluster);
        _folder.WriteNote(TimelineNote, chain.History);
        Timeline = (chain.Cluster, chain.History);
    }

    /// <summary>Makes the queues useless to a later connection or start.</summary>
    public void Unbind()
    {
        if (Timeline is not null || _folder.ReadNote(TimelineNote) != 0)
        {
            Timeline = null;
            _folder.WriteNote(TimelineNote, 0);
        }
    }

    public void Delete(params IEnumerable<ArrivalQueue?> queues)
    {
        using var scope = _gate.EnterScope();
        foreach (var queue in queues.OfType<ArrivalQueue>())
        {
            queue.Delete();
            _queues.Remove(queue);
        }
    }

    public void Clear()
    {
        Unbind();
        Delete(Queues);
    }
}
