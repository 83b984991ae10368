using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Driver;
using Netcd.Server.Instruments;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;
using Netcd.Server.Startup;
using Netcd.Server.State;
using Netcd.Server.Stats;
using Netcd.Server.Tracing;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server;

/// <summary>The parts of a member that most others need.</summary>
/// <remarks>Only the places that put a member together take them all: a part is given what it uses, and nothing else.</remarks>
internal sealed class SharedParts
{
    /// <param name="options">How the member runs.</param>
    /// <param name="directory">Where it keeps everything.</param>
    /// <param name="start">What it begins with.</param>
    /// <param name="time">The system's time, or a test's.</param>
    /// <param name="connect">Makes the transport.</param>
    /// <param name="instruments">Measures how long other members take to answer; null if nobody wants to know.</param>
    /// <param name="inquiry">Asks other members.</param>
    /// <param name="logger">For what an operator should know.</param>
    public SharedParts(
        MemberOptions options,
        DataDirectory directory,
        StartPoint start,
        TimeProvider time,
        PeerTransportFactory connect,
        PeerInstruments? instruments,
        IClusterInquiry inquiry,
        ILogger logger)
    {
        (Options, Directory, Time, Inquiry, Logger) = (options, directory, time, inquiry, logger);
        Clock = new SteadyClock(time);
        StartTime = Clock.GetUtcNow();
        LeaderClock = new LeaderClock(Clock);
        Ticker = new Ticker(Inbox, time);
        Life = new MemberLife(Inbox, options.Threads.Waiting);

        State = start.Applied;
        Membership = new ClusterMembership(start.Identity, State.Keys);
        Membership.ReadFromStore();
        Membership.AddJoined(start.Joined);
        Leaders = new LeaderObserver(Id, Progress, LeaderClock, options.Threads, logger);

        Receiver = new PeerReceiver(Id, Membership, Inbox);
        Peers = connect(options.ForTransport(instruments, Version, start.Identity), Receiver);
        Node = new RaftNode(options.ForConsensus(directory.Dialect, Id), start.State);

        var cause = new TimeoutCause(Id, Membership, Peers, Progress, LeaderClock, options.ElectionTimeout);
        Pending = new PendingProposals(time, options.RequestTimeout, cause.Find, options.Threads.Waiting);
        RequestIds = new RequestIdSequence(Id, StartTime);
        WriteSteps = new WriteSteps(Pending);
        Log = new LogOnDisk(directory, Pending, WriteSteps, logger);
        LeaderTime = new LeaderTime(Node, Clock, options.Threads.Waiting);
        PeerCapabilities = new PeerCapabilities(Membership, State.Revisions, Peers, inquiry, directory, Inbox, Clock, Life.Ending);
        Proposals = new Proposer(Inbox, Pending, RequestIds, Membership, Progress, Clock, LeaderTime.Known, Log, PeerCapabilities);
    }

    public MemberId Id => Membership.Id;

    public MemberOptions Options { get; }

    public DataDirectory Directory { get; }

    public AnnouncedVersion Version => AnnouncedVersion.For(Directory.Dialect);

    public ILogger Logger { get; }

    /// <summary>The system's time, or a test's.</summary>
    public TimeProvider Time { get; }

    /// <summary>The cluster's time, by which keys expire.</summary>
    public SteadyClock Clock { get; }

    public DateTimeOffset StartTime { get; }

    public Ticker Ticker { get; }

    public MemberLife Life { get; }

    public DriverInbox Inbox { get; } = new();

    /// <summary>What the log has made of the keys.</summary>
    public AppliedState State { get; }

    public ClusterMembership Membership { get; }

    public IPeerTransport Peers { get; }

    /// <summary>Takes the messages that other members send.</summary>
    public PeerReceiver Receiver { get; }

    public IClusterInquiry Inquiry { get; }

    /// <summary>Consensus. Driver thread only.</summary>
    public RaftNode Node { get; }

    /// <summary>The leader, term and indexes of consensus, published for any thread.</summary>
    public RaftProgress Progress { get; } = new();

    public LeaderObserver Leaders { get; }

    /// <summary>Since when there has been the present leader.</summary>
    public LeaderClock LeaderClock { get; }

    public LeaderTime LeaderTime { get; }

    public LogOnDisk Log { get; }

    public WriteSteps WriteSteps { get; }

    /// <summary>The requests that wait for an answer.</summary>
    public PendingProposals Pending { get; }

    public RequestIdSequence RequestIds { get; }

    public PeerCapabilities PeerCapabilities { get; }

    public Proposer Proposals { get; }
}
