namespace Netcd.Client.Statistics;

/// <summary>The versions that a member reports, in etcd's numbering.</summary>
/// <param name="Server">The version of the member that responded.</param>
/// <param name="Cluster">
/// The cluster version, which is the lowest of all members; <c>not_decided</c> until a leader has queried them.
/// </param>
public sealed record VersionAnswer(string Server, string Cluster);
