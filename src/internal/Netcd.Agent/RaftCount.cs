using Netcd.Server.Backup.Archive;

namespace Netcd.Agent;

/// <summary>Two numbers that grow in one history, and that a restore resets, whatever it does to IDs and revisions.</summary>
/// <param name="Term">The Raft term.</param>
/// <param name="IndexOverRevision">The Raft index minus the revision. Each revision takes an entry, and some entries make none.</param>
internal readonly record struct RaftCount(ulong Term, long IndexOverRevision)
{
    /// <summary>A lower bound if the index was read before the header, and an upper bound if it was read after it.</summary>
    public static RaftCount Of(EtcdHeader header, ulong raftIndex) => new(header.Term, (long)raftIndex - header.Revision);

    /// <summary>An agent stores the count with each point, in the place of the entry's term and request ID.</summary>
    public static RaftCount Of(ArchivePoint point) => new(point.Id.Term, (long)point.RequestId);

    public RaftCount Max(RaftCount other) => new(Math.Max(Term, other.Term), Math.Max(IndexOverRevision, other.IndexOverRevision));
}
