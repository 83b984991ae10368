namespace Netcd.Simulation.Checks;

/// <summary>The invariants of a simulation. A failure names the one that was violated.</summary>
internal enum Rule
{
    /// <summary>No member stops, fails to start or hangs by itself, and none of its internal assertions fails.</summary>
    MembersRun,

    OneLeaderInATerm,

    OneVoteInATerm,

    /// <summary>Log matching: entries with the same term and index have the same content.</summary>
    OneEntryAtAPlace,

    /// <summary>All members commit the same entries, and every later leader has them in its log.</summary>
    CommittedEntriesStay,

    /// <summary>Acknowledged entries and the term of sent messages survive a crash.</summary>
    PromisesOutliveCrashes,

    /// <summary>
    /// A forced new cluster started from a copy of a directory has everything that the original had applied and may have acknowledged.
    /// The writes that it then acknowledges itself survive a crash.
    /// </summary>
    AcknowledgedWritesAreOnDisk,

    /// <summary>No request is committed twice, whichever releases the members run.</summary>
    RequestsApplyOnce,

    /// <summary>A request that is proposed again is not committed after a later request of its member.</summary>
    RepeatsKeepTheirPlace,

    SameEvents,

    /// <summary>Equal stores at equal applied indexes.</summary>
    EqualStores,

    /// <summary>A write or error response matches the history at its index, and follows everything that clients had seen before.</summary>
    CorrectResponses,

    TrueReads,

    /// <summary>Every acknowledged write is in the final store.</summary>
    NoLostWrite,

    LinearizableHistory,

    /// <summary>A watcher receives events without gaps, duplicates or reordering.</summary>
    WatchedInOrder,

    /// <summary>After all faults are healed, a watcher has received every event.</summary>
    WatchedToTheEnd,

    NoEarlyExpiry,

    /// <summary>A v3 response matches the history at its revision, and follows everything that clients had seen before.</summary>
    TrueRevisions,

    /// <summary>A v3 watcher receives all events of a revision in one response.</summary>
    WholeRevisions,

    /// <summary>A lease lasts at least for the TTL returned to a client.</summary>
    LeasesLast,

    /// <summary>No lease is renewed or called alive after its revocation was acknowledged anywhere.</summary>
    RevokedLeasesStayGone,

    /// <summary>A renewal that reaches the leader in time keeps its lease alive, even if the leader cannot respond.</summary>
    RenewalsCountOnArrival,

    /// <summary>A v3 request succeeds only with its permissions, and is denied only without them.</summary>
    PermissionsHold,

    /// <summary>Every member has the v3 users, roles and auth revision that the committed log yields.</summary>
    EqualAuthStates,

    /// <summary>A new leader waits one election timeout before it expires keys.</summary>
    GraceOfNewLeaders,

    /// <summary>The timeline of a cluster restores all its acknowledged writes, and it has no second one.</summary>
    WritesRestoreFromOneTimeline,

    /// <summary>No timeline of a backup has a write of another cluster, such as a clone.</summary>
    TimelinesHaveOneCluster,

    /// <summary>A restore to a time has every write before it and none after it, or is refused.</summary>
    RestoreToATimeHasEarlierWrites,

    /// <summary>Whatever the status of a backup promises restores exactly, and no object that is there counts as lost.</summary>
    StatusPromisesWhatRestores,

    /// <summary>No two objects of a backup are uploaded with the same name, whatever the store does about it.</summary>
    NoObjectOverwritten,

    /// <summary>A fetched snapshot leaves the acknowledged entries after it in the log.</summary>
    RepairsKeepTheLog,

    /// <summary>What a member has repaired in <c>db</c> is not found again, unless the disk has damaged it anew.</summary>
    RepairsMend,

    /// <summary>A leader sends no second snapshot to a follower whose first one reaches the log in memory.</summary>
    OneSnapshot,

    /// <summary>After all faults are healed, members accept writes and converge.</summary>
    Recovery,
}
