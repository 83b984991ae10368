namespace Netcd.Simulation.Checks;

/// <summary>What must hold at all times; a failure says which of these did not.</summary>
internal enum Rule
{
    /// <summary>No member ends, refuses to start or hangs by itself, nor does a check inside of it fail.</summary>
    MembersRun,

    OneLeaderInATerm,

    OneVoteInATerm,

    /// <summary>Entries of the same term and index hold the same.</summary>
    OneEntryAtAPlace,

    /// <summary>What one member committed is what all commit, and in the log of every later leader.</summary>
    CommittedEntriesStay,

    /// <summary>What a member acknowledged, and the term it spoke in, are there after a crash.</summary>
    PromisesOutliveCrashes,

    /// <summary>
    /// A member that goes on alone with a copy of a directory has all that the original had applied and may have answered; what it then
    /// answers itself is there after a crash.
    /// </summary>
    AnswersAreInTheDirectory,

    SameEvents,

    /// <summary>Equal stores at equal applied indexes.</summary>
    EqualStores,

    /// <summary>A write or refusal stands where its index says, after all that was known before.</summary>
    TrueAnswers,

    TrueReads,

    /// <summary>What was acknowledged is in the store in the end.</summary>
    NoLostWrite,

    LinearizableHistory,

    /// <summary>A watcher is told without gap, duplicate and reordering.</summary>
    WatchedInOrder,

    /// <summary>Once all is mended, a watcher has been told of everything.</summary>
    WatchedToTheEnd,

    NoEarlyExpiry,

    /// <summary>An answer of the v3 API is true at its revision, which comes after all that was known before.</summary>
    TrueRevisions,

    /// <summary>A watcher of the v3 API is told of all that happened in a revision at once.</summary>
    WholeRevisions,

    /// <summary>A lease lasts for as long as a client was told.</summary>
    LeasesLast,

    /// <summary>No lease is renewed or called alive after its revocation was acknowledged anywhere.</summary>
    RevokedLeasesStayGone,

    /// <summary>A renewal that reaches the leader in time keeps its lease alive, even if the leader cannot respond.</summary>
    RenewalsCountOnArrival,

    /// <summary>A new leader grants an election time-out before it lets keys expire.</summary>
    GraceOfNewLeaders,

    /// <summary>Once all is mended, members take writes and agree.</summary>
    Recovery,
}
