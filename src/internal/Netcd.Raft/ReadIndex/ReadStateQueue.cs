namespace Netcd.Raft.ReadIndex;

/// <summary>This member's completed read index requests, kept until the next Ready.</summary>
internal sealed class ReadStateQueue
{
    private List<ReadState> _states = [];

    public bool IsEmpty => _states.Count == 0;

    public void Add(ReadState state) => _states.Add(state);

    public IReadOnlyList<ReadState> Take()
    {
        if (IsEmpty)
        {
            return [];
        }

        var taken = _states;
        _states = [];
        return taken;
    }
}
