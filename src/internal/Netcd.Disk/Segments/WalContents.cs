using Netcd.Raft.Log;

namespace Netcd.Disk.Segments;

/// <summary>The contents of the WAL from a snapshot onward.</summary>
internal sealed class WalContents
{
    public WalMetadata? Metadata { get; set; }

    public HardState State { get; set; }

    /// <summary>The entries after the snapshot, without gaps. A later record for an index replaces an earlier one.</summary>
    public List<Entry> Entries { get; } = [];

    /// <summary>Whether the snapshot's marker was found.</summary>
    public bool HasMarker { get; set; }

    /// <summary>The term of the entry at the snapshot's index, if the log has one.</summary>
    public ulong? TermAtStart { get; set; }

    /// <summary>The highest index of any marker that was read.</summary>
    public ulong LastMarkerIndex { get; set; }

    /// <inheritdoc cref="RecoveredState.RestoredIndex"/>
    public ulong RestoredIndex { get; set; }

    /// <summary>The index of the last entry or marker written. Determines the name of the next segment.</summary>
    public ulong LastIndex { get; set; }

    /// <summary>A lower bound for the offset of the newest segment's last save, whose fsync may have failed.</summary>
    public long LastSaveOffset { get; set; }

    /// <summary>The end of the last record in the newest segment.</summary>
    public long TailOffset { get; set; }

    /// <summary>The running CRC at <see cref="TailOffset"/>.</summary>
    public uint TailCrc { get; set; }

    /// <summary>
    /// The reconstructed headers of intact records in the newest segment whose own headers read as zeros, with their offsets.
    /// </summary>
    public List<(long Offset, FrameHeader Header)> LostHeaders { get; } = [];

    /// <summary>Whether an etcd 3 wrote the end of the log.</summary>
    public bool IsFromEtcd { get; set; }

    /// <summary>Whether the last normal entry was written without its type, as from etcd 3.7 on.</summary>
    public bool OmitsEntryType { get; set; }

    /// <summary>A description of the torn write after the last record; null if there is none.</summary>
    public string? TornTail { get; set; }
}
