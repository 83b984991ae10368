namespace Netcd.Raft.ReadIndex;

/// <summary>This member's completed read index requests, kept until the Ready that carries them is advanced.</summary>
internal sealed class ReadStateQueue
{
    /// <summary>The limit on results that wait while the disk is full. Further ones are dropped, and their reads time out.</summary>
    private const int WaitingMax = 4096;

    private readonly List<ReadState> _states = [];

    public bool IsEmpty => _states.Count == 0;

    public IReadOnlyList<ReadState> All => IsEmpty ? [] : [.. _states];

    public void Add(ReadState state)
    {
        if (_states.Count < WaitingMax)
        {
            _states.Add(state);
        }
    }

    /// <summary>Removes the first <paramref name="count"/> results.</summary>
    public void RemoveFirst(int count) => _states.RemoveRange(index: 0, count);
}
