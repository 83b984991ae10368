using Netcd.Raft.Log;

namespace Netcd.Server.Storage;

/// <summary>One item of the <see cref="WalQueue"/>: an operation, a write, or an operation and then a write.</summary>
internal sealed class WalStep
{
    /// <summary>What a step and an entry cost in memory besides their data.</summary>
    private const int OverheadBytes = 128;

    public WalStep(Action? operation, LogWrite? write)
    {
        Operation = operation;
        Write = write;
        Bytes = OverheadBytes;
        for (var i = 0; i < write?.Entries.Count; i++)
        {
            Bytes += OverheadBytes + write.Entries[i].Data.Length;
        }
    }

    /// <summary>Changes the directory durably, with the WAL to itself: a snapshot's mark, or its installation.</summary>
    public Action? Operation { get; }

    public LogWrite? Write { get; }

    public long Bytes { get; }

    /// <summary>The queue's tick count when the step was added.</summary>
    public long AddedAtTick { get; set; }

    /// <summary>Whether somebody waits for it to be written, not only to be synced.</summary>
    public bool IsUrgent { get; set; }

    /// <summary>The WAL's number for the write that had it.</summary>
    public long WalWrite { get; set; }

    /// <summary>Completed with true once the step is durable, or with false if it never will be. Null if nobody waits.</summary>
    public TaskCompletionSource<bool>? Durable { get; set; }
}
