using Netcd.Raft.Messages;

namespace Netcd.Raft.Tests.Cluster;

/// <summary>A message in flight, with its snapshot data, if any.</summary>
/// <param name="from">The member that physically sends it.</param>
/// <param name="message">The message. A leadership transfer request names its target as the sender.</param>
/// <param name="snapshot">The data of a snapshot message.</param>
internal sealed class Envelope(MemberId from, Message message, MemberSnapshot? snapshot)
{
    public MemberId From => from;

    public MemberId To => message.To;

    public Message Message => message;

    public MemberSnapshot? Snapshot => snapshot;
}
