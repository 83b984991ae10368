using System.Collections;
using Netcd.Ctl.Output.Progress;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Counts how much of a file a step has read, and notices when it starts over.</summary>
/// <remarks>
/// A tree is read in any order, and its branches many times. So each page counts once, and a long run of known pages begins a pass. A pass
/// skips the free pages of a database, and so may end early.
/// </remarks>
internal sealed class FilePasses
{
    /// <summary>A smaller file takes no time worth showing.</summary>
    public const int FileBytesMin = 2 * RepeatedBytesMax;

    private const int PageBytes = 4096;
    private const int RepeatedBytesMax = 16 * 1024 * 1024;

    private readonly BitArray _isRead;
    private readonly List<int> _repeated = [];
    private readonly long _bytes;
    private ProgressMeter _meter;
    private int _pass;

    public FilePasses(ProgressStep step, string path, long bytes)
    {
        (Step, Path, _bytes) = (step, path, bytes);
        _isRead = new BitArray((int)Math.Min(bytes / PageBytes, int.MaxValue));
        _meter = BeginPass();
    }

    public ProgressStep Step { get; }

    public string Path { get; }

    /// <summary>Counts a read. What a running member has added to the file is ignored.</summary>
    public void Add(long offset, int bytes)
    {
        var end = Math.Min((offset + bytes) / PageBytes, _isRead.Length);
        for (var page = offset / PageBytes; page < end; page++)
        {
            Add((int)page);
        }
    }

    private void Add(int page)
    {
        if (TryMark(page))
        {
            _repeated.Clear();
            return;
        }

        _repeated.Add(page);
        if (_repeated.Count == RepeatedBytesMax / PageBytes)
        {
            _isRead.SetAll(value: false);
            _meter = BeginPass();
            _repeated.ForEach(known => TryMark(known));
            _repeated.Clear();
        }
    }

    private bool TryMark(int page)
    {
        if (_isRead[page])
        {
            return false;
        }

        _isRead[page] = true;
        _meter.Done += PageBytes;
        return true;
    }

    private ProgressMeter BeginPass()
    {
        // The name of a WAL segment or a snapshot would leave no room for the figures.
        var name = System.IO.Path.GetExtension(Path) is ".wal" or ".snap" ? $"a {System.IO.Path.GetExtension(Path)} file"
            : System.IO.Path.GetFileName(Path);
        _pass++;
        return Step.BeginPart(
            Step.Passes is not null ? Step.NamePass(_pass) : _pass == 1 ? name : $"{name}, {Step.NamePass(_pass)}", _bytes);
    }
}
