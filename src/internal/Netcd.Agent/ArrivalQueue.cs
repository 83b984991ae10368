namespace Netcd.Agent;

/// <summary>What has arrived on one connection. It waits on disk, so that etcd never waits for the object store.</summary>
/// <remarks>A file stays until its revisions are uploaded, so the agent's next start can read it. Thread-safe. It blocks.</remarks>
internal sealed class ArrivalQueue
{
    private const long FileBytesMax = 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly AgentFolder _folder;
    private readonly List<QueueFile> _files;
    private (int File, long Offset) _next;
    private long _endOffset;

    /// <summary>Begins a queue whose first revision follows <paramref name="position"/>.</summary>
    public ArrivalQueue(AgentFolder folder, int number, long position)
    {
        (_folder, _files, Revision) = (folder, [new QueueFile(number, Number: 0, position)], position);
        _files[0].Create(folder);
    }

    /// <summary>Opens the files that an earlier start has left, for reading.</summary>
    public ArrivalQueue(AgentFolder folder, IEnumerable<QueueFile> files)
    {
        (_folder, _files) = (folder, [.. files]);
        Revision = _files[^1].Position;
        for (var offset = 0L; _files[^1].Read(folder, ref offset) is { } arrival;)
        {
            Note(arrival);
        }
    }

    /// <summary>Its last revision.</summary>
    public long Revision { get; private set; }

    /// <summary>The highest count in its reads; null if it has none.</summary>
    public RaftCount? Raft { get; private set; }

    /// <exception cref="IOException">The disk has no room for it.</exception>
    public void Add(Arrival arrival)
    {
        var content = arrival.Encode();
        using var scope = _gate.EnterScope();
        _folder.RequireRoom(content.Length);
        if (_endOffset >= FileBytesMax)
        {
            var next = _files[^1] with { Number = _files[^1].Number + 1, Position = Revision };
            next.Create(_folder);
            _files.Add(next);
            _endOffset = 0;
        }

        _endOffset = _files[^1].Write(_folder, _endOffset, content.Span);
        Note(arrival);
    }

    /// <summary>Returns the next arrival; null if there is none.</summary>
    public Arrival? Take()
    {
        using var scope = _gate.EnterScope();
        for (; _files.Count > 0; _next = (_next.File + 1, 0))
        {
            if (_files[_next.File].Read(_folder, ref _next.Offset) is { } arrival)
            {
                return arrival;
            }

            if (_next.File == _files.Count - 1)
            {
                break;
            }
        }

        return null;
    }

    /// <summary>Goes back to the oldest arrival that it still has. Returns the revision before that.</summary>
    public long Rewind()
    {
        using var scope = _gate.EnterScope();
        _next = default;
        return _files.Count > 0 ? _files[0].Position : long.MaxValue;
    }

    /// <summary>Deletes the files that were read to their end. Call it once their revisions are uploaded.</summary>
    public void DropTaken()
    {
        using var scope = _gate.EnterScope();
        for (; _next.File > 0; _next.File--)
        {
            _files[0].Delete(_folder);
            _files.RemoveAt(0);
        }
    }

    public void Delete()
    {
        using var scope = _gate.EnterScope();
        _files.ForEach(file => file.Delete(_folder));
        _files.Clear();
        _next = default;
    }

    private void Note(Arrival arrival)
    {
        Revision = arrival.Revision;
        Raft = arrival.Confirmations.Aggregate(Raft, static (highest, read) => highest?.Max(read.Raft) ?? read.Raft);
    }
}
