using System.Buffers.Binary;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Entries;
using Netcd.Server.Scheduling;
using Netcd.Server.Time;

namespace Netcd.Server.Driver;

/// <summary>
/// Synchronizes all members to the leader's clock, which heartbeats carry. A key's expiration time thus comes from the clock that
/// expires it, whichever member received the request, and a new leader continues from the previous one's time. A leader elected soon
/// after its start adopts the clock of voters that have been synchronized for longer, since its system clock may have been changed
/// meanwhile. Driver thread only, except for <see cref="Synchronized"/>.
/// </summary>
/// <remarks>
/// A heartbeat's context, which the recipient echoes, is the read round number (8 bytes, 0 for none) and the time in ns since the Unix
/// epoch (8 bytes). etcd's contexts are shorter; its leaders send their time only in the sync entries that expire keys. In a vote
/// response, the round is replaced by how long the voter has been synchronized, in ms.
/// </remarks>
internal sealed class LeaderClockSync(RaftNode node, SteadyClock clock, IMemberThreads threads)
{
    private const int TimeOffset = sizeof(ulong);
    private const int Length = TimeOffset + sizeof(long);

    /// <summary>After so many ticks with a leader, its heartbeats are fresh. If they have no time, it is an etcd.</summary>
    private const int SettleTicks = 3;

    private const long StepBackNsMax = 100_000_000;

    private readonly TaskCompletionSource _synchronized = threads.CreateWaiter();
    private long _synchronizedSince;
    private long _followedTicks;
    private ulong? _etcdTerm;

    /// <summary>Completes once the clock is the cluster's rather than this system's time at startup. Any thread.</summary>
    public Task Synchronized => _synchronized.Task;

    /// <summary>Whether the leader of this term sends no time.</summary>
    public bool FollowsEtcd => _etcdTerm == node.Term;

    /// <summary>Adds the time to a leader's heartbeats, and to the vote responses of a synchronized member.</summary>
    public IReadOnlyList<Message> Stamp(IReadOnlyList<Message> messages)
    {
        if (node.Role == RaftRole.Leader)
        {
            clock.Lead();
            MarkSynchronized();
        }

        Message[]? stamped = null;
        for (var i = 0; i < messages.Count; i++)
        {
            if (messages[i].Type == MessageType.Heartbeat || (IsVote(messages[i]) && Synchronized.IsCompleted))
            {
                stamped ??= [.. messages];
                stamped[i] = messages[i] with { Context = Stamp(messages[i]) };
            }
        }

        return stamped ?? messages;
    }

    /// <summary>
    /// Adopts the time of a voter that has been synchronized for longer. Call it before the vote is counted, because a leader's clock
    /// is the cluster's and must not jump.
    /// </summary>
    public void ReadVote(Message message)
    {
        if (IsVote(message)
            && message.Term >= node.Term
            && node.Role != RaftRole.Leader
            && TimeOf(message) is { } sentTime
            && BinaryPrimitives.ReadUInt64BigEndian(message.Context.Span) > SynchronizedForMs)
        {
            clock.Follow(sentTime);
        }
    }

    /// <summary>Adopts the time in the leader's heartbeat. Call it after Raft has processed the message.</summary>
    public void ReadHeartbeat(Message message)
    {
        if (message.Type != MessageType.Heartbeat || message.From != node.Leader || message.Term != node.Term)
        {
            return;
        }

        if (TimeOf(message) is { } sentTime)
        {
            clock.Follow(sentTime);
        }
        else
        {
            _etcdTerm = node.Term;
        }

        // A time far behind the system clock may have been queued while this member was down or paused, by a leader that is gone. A
        // heartbeat that arrives some ticks later is fresh.
        if (_followedTicks > SettleTicks || (TimeOf(message) is not null && clock.SteppedNs > -StepBackNsMax))
        {
            MarkSynchronized();
        }
    }

    /// <summary>Advances the clock to the time of a sync entry, but only while this member follows a leader.</summary>
    public void ReadSync(V2Command sync)
    {
        if (node.Leader != MemberId.None && node.Role != RaftRole.Leader && UnixTime.FromNs(sync.TimeNs) is { } syncTime)
        {
            clock.AdvanceTo(syncTime);
        }
    }

    /// <summary>Marks the clock as synchronized if this member is the leader.</summary>
    public void Tick()
    {
        _followedTicks += node.Leader == MemberId.None ? 0 : 1;
        if (node.Role == RaftRole.Leader)
        {
            MarkSynchronized();
        }
    }

    private ulong SynchronizedForMs => Synchronized.IsCompleted ? (ulong)clock.GetElapsedTime(_synchronizedSince).TotalMilliseconds : 0;

    private static bool IsVote(Message message) =>
        message.Type is MessageType.VoteResponse or MessageType.PreVoteResponse;

    private static DateTimeOffset? TimeOf(Message message) => message.Context.Length == Length
        ? UnixTime.FromNs(BinaryPrimitives.ReadInt64BigEndian(message.Context.Span[TimeOffset..]))
        : null;

    private void MarkSynchronized()
    {
        if (!Synchronized.IsCompleted)
        {
            _synchronizedSince = clock.GetTimestamp();
            _synchronized.SetResult();
        }
    }

    private byte[] Stamp(Message message)
    {
        var context = new byte[Length];
        if (IsVote(message))
        {
            BinaryPrimitives.WriteUInt64BigEndian(context, SynchronizedForMs);
        }
        else
        {
            message.Context.Span.CopyTo(context);
        }

        BinaryPrimitives.WriteInt64BigEndian(context.AsSpan(TimeOffset), clock.NowNs());
        return context;
    }
}
