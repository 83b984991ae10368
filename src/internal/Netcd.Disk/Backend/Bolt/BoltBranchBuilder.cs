namespace Netcd.Disk.Backend.Bolt;

/// <summary>Bulk-loads one level of branches, and those above it. It writes each when it is full, so its memory does not grow.</summary>
internal sealed class BoltBranchBuilder(IBoltPages pages, bool hasChecksums)
{
    /// <summary>The last two children wait, so that the very last is not alone in its branch, which bbolt never produces.</summary>
    private readonly Queue<(byte[] Key, BoltPointer Node)> _waiting = new();
    private BoltNode? _branch;
    private BoltBranchBuilder? _above;
    private byte[] _firstKey = [];

    public bool IsEmpty => _waiting.Count == 0;

    private BoltNode Branch => _branch ??= new BoltNode(BoltLayout.BranchFlag, pages.PageBytes, hasChecksums);

    private BoltBranchBuilder Above => _above ??= new BoltBranchBuilder(pages, hasChecksums);

    public void Add(byte[] firstKey, BoltPointer node)
    {
        _waiting.Enqueue((firstKey, node));
        if (_waiting.Count > 2)
        {
            PlaceNext(laterBytes: 0);
        }
    }

    /// <summary>Writes the remaining branches and returns the root. An only child is the root itself.</summary>
    public BoltPointer Finish()
    {
        if (_waiting.Count == 1)
        {
            return _waiting.Peek().Node;
        }

        PlaceNext(laterBytes: BoltLayout.ElementBytes + (hasChecksums ? NodeChecksum.Bytes : 0) + _waiting.Last().Key.Length);
        PlaceNext(laterBytes: 0);
        FinishBranch();
        return Above.Finish();
    }

    private void PlaceNext(int laterBytes)
    {
        var (key, node) = _waiting.Dequeue();
        if (Branch.Count > 1 && !Branch.HasRoomFor(key.Length + laterBytes))
        {
            FinishBranch();
        }

        _firstKey = Branch.Count == 0 ? key : _firstKey;
        Branch.AddChild(key, node);
    }

    private void FinishBranch()
    {
        Above.Add(_firstKey, pages.Add(Branch));
        Branch.Clear();
    }
}
