using Netcd.Disk;
using Netcd.Raft.Log;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Storage;

/// <summary>Writes the queued steps to the WAL in one system call, or runs one operation. It also begins new segments.</summary>
internal sealed class WalWriteJob(WalQueue queue, Wal wal) : IJob
{
    private readonly List<WalStep> _steps = [];
    private readonly List<Entry> _entries = [];
    private Exception? _failure;

    public bool IsDue => queue.IsWriteDue;

    public void Run()
    {
        queue.BeginWrite(_steps);
        try
        {
            _steps[0].Operation?.Invoke();
            if (_steps[^1].Write is { } last)
            {
                var number = wal.Write(last.HardState, MergeEntries());
                foreach (var step in _steps)
                {
                    step.WalWrite = number;
                }
            }
        }
#pragma warning disable CA1031 // Top-level handler of the job: the driver rethrows it.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            _failure = failure;
        }
    }

    public void Complete()
    {
        _steps.Clear();
        _entries.Clear();
        queue.EndWrite(_failure);
        _failure = null;
    }

    /// <summary>Joins the entries of all steps. Those that a later step overwrites are left out.</summary>
    private List<Entry> MergeEntries()
    {
        foreach (var step in _steps)
        {
            var added = step.Write!.Entries; // Only a step by itself can lack a write.
            while (added.Count > 0 && _entries.Count > 0 && _entries[^1].Index >= added[0].Index)
            {
                _entries.RemoveAt(_entries.Count - 1);
            }

            _entries.AddRange(added);
        }

        return _entries;
    }
}
