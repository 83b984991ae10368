namespace Netcd.Disk;

/// <summary>The work on a data directory whose duration is reported, besides the WAL's fsync.</summary>
public enum DiskOperation
{
    /// <summary>One append to the WAL, without its fsync.</summary>
    WalWrite,

    /// <summary>One commit to <c>db</c>, with its fsyncs.</summary>
    BackendCommit,

    /// <summary>Saving a <c>.snap</c> file: the next two together.</summary>
    SnapshotSave,

    SnapshotEncode,

    /// <summary>The writes and fsyncs of a <c>.snap</c> file.</summary>
    SnapshotSync,

    /// <summary>Receiving a leader's <c>db</c> until it is durable.</summary>
    ReceivedBackendSave,

    /// <summary>The writes and fsyncs of a leader's <c>db</c>.</summary>
    ReceivedBackendSync,
}
