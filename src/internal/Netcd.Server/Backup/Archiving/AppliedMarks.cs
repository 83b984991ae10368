using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Archiving;

/// <summary>The marks of a member's newest writes. They prove whose a claim is, after the writes have left memory.</summary>
/// <param name="start">The index after which it gets every write.</param>
/// <param name="countMin">It keeps at least so many.</param>
internal sealed class AppliedMarks(ulong start, long countMin)
{
    private const int BlockMarks = 1024;

    private readonly List<List<EntryMark>> _blocks = [];
    private ulong _start = start;

    public void Add(EntryMark mark)
    {
        if (_blocks is [] or [.., { Count: BlockMarks }])
        {
            if ((_blocks.Count - 1L) * BlockMarks >= countMin)
            {
                _start = _blocks[0][^1].Index;
                _blocks.RemoveAt(0);
            }

            _blocks.Add([]);
        }

        _blocks[^1].Add(mark);
    }

    public void StartAfter(ulong index)
    {
        _blocks.Clear();
        _start = index;
    }

    /// <summary>Null if the write is too old to tell.</summary>
    public bool? Contains(EntryMark mark) =>
        mark.Index <= _start ? null : _blocks.Find(block => block[^1].Index >= mark.Index)?.Contains(mark) == true;
}
