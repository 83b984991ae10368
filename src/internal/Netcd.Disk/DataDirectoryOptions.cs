using Netcd.Raft;

namespace Netcd.Disk;

/// <summary>The location of a member's data, and how much of it is retained.</summary>
public sealed record DataDirectoryOptions
{
    private const int KiB = 1024;

    /// <summary>The data directory (<c>--data-dir</c>). Created if it is missing.</summary>
    public required string Path { get; init; }

    /// <summary>A dedicated WAL directory (<c>--wal-dir</c>). Null means <c>member/wal</c>.</summary>
    public string? WalPath { get; init; }

    /// <summary>The flag that sets <see cref="Path"/>, for error messages.</summary>
    public string PathFlag { get; init; } = "--data-dir";

    /// <summary>The flag that sets <see cref="WalPath"/>, for error messages.</summary>
    public string WalPathFlag { get; init; } = "--wal-dir";

    /// <summary>The dialect to use. Null means that of the existing directory, or 3.4 for a new one.</summary>
    public Dialect? Dialect { get; init; }

    /// <summary>Opens a directory even with v3 keys of an etcd, and neither reads nor writes them (<c>--allow-v3-keys</c>).</summary>
    public bool LeavesV3DataUntouched { get; init; }

    /// <summary>The number of snapshot files to keep; 0 keeps all. Default 2 (<c>--max-snapshots</c>).</summary>
    public int SnapshotsMax { get; init; } = 2;

    /// <summary>The number of WAL segments to keep; 0 keeps all. Default 5 (<c>--max-wals</c>).</summary>
    public int WalsMax { get; init; } = 5;

    /// <summary>Called with the bytes of the records in each append to the WAL.</summary>
    public Action<int>? LogWritten { get; init; }

    /// <summary>Called with the duration of each WAL fsync.</summary>
    public Action<TimeSpan>? LogSynced { get; init; }

    /// <summary>Called with the duration of each operation that has succeeded. Any thread.</summary>
    public Action<DiskOperation, TimeSpan>? Timed { get; init; }

    /// <summary>The size at which a new WAL segment is started. Default 64,000,000 bytes, as in etcd.</summary>
    public long SegmentBytes { get; init; } = 64_000_000;

    /// <summary>
    /// How many zeros are written ahead of the WAL's end at a time in the 3.4 dialect, so that the following fsyncs need not record a
    /// new file length or new blocks. Default 128 KiB; 0 disables it.
    /// </summary>
    public int ZeroFillBytes { get; init; } = 128 * KiB;
}
