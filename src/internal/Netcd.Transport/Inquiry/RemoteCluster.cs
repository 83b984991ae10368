using System.Collections.Immutable;
using Netcd.Raft;

namespace Netcd.Transport.Inquiry;

/// <summary>A cluster as reported by one of its members. Immutable.</summary>
/// <param name="Id">The cluster ID, from the response header.</param>
/// <param name="Members">The members, sorted by ID.</param>
public sealed record RemoteCluster(ClusterId Id, ImmutableArray<RemoteMember> Members);
