using System.Collections.Immutable;
using System.Text.Json;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.State;
using Netcd.Store.V2.Persistence;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Repair;

/// <summary>The running members of a damaged member's cluster, and what they say.</summary>
/// <param name="Identity">The damaged member and its cluster.</param>
/// <param name="Members">Every member that any of them lists. One is a learner only if all say so.</param>
/// <param name="Running">Those that have responded, and have a state. One that is empty for a repair of its own is of no help.</param>
/// <param name="Survey">Their versions.</param>
internal sealed record RepairPeers(
    WalMetadata Identity, ImmutableArray<MemberRecord> Members, ImmutableArray<MemberRecord> Running, ProbedPeers Survey)
{
    /// <summary>Whether they can elect a leader without the damaged member.</summary>
    public bool AreQuorum => Running.Count(static peer => !peer.IsLearner) >= Quorum;

    /// <summary>Whether they could, if all ran.</summary>
    public bool CanBeQuorum => OtherVoters.Count() >= Quorum;

    /// <summary>Whether the damaged member has no vote, and no running voter is a netcd, as in a trial.</summary>
    public bool IsLearnerOfEtcds => Members.Any(member => member.Id == Identity.Member && member.IsLearner)
        && !Survey.Peers.Any(peer => peer.Status is not null && OtherVoters.Any(voter => voter.Id == peer.Id));

    /// <summary>The peer URLs of the other voters that have not told their version.</summary>
    public IReadOnlyList<string> UnknownVoterUrls =>
        [.. OtherVoters.Where(voter => Survey.Peers.All(peer => peer.Id != voter.Id)).SelectMany(static voter => voter.PeerUrls)];

    /// <summary>The damaged member as each of them lists it. None does if it was removed.</summary>
    public ImmutableArray<RemoteMember> Self { get; init; } = [];

    /// <summary>The other voters that have not responded at all.</summary>
    public ImmutableArray<MemberRecord> Silent { get; init; } = [];

    public IReadOnlyList<string> Urls => [.. Members.Where(peer => peer.Id != Identity.Member).SelectMany(static peer => peer.PeerUrls)];

    private int Quorum => Majority.Of(Members.Count(static member => !member.IsLearner));

    private IEnumerable<MemberRecord> OtherVoters => Members.Where(member => !member.IsLearner && member.Id != Identity.Member);

    /// <summary>Returns the peer URLs of the other members, from the files if they name any member, or else from the flags.</summary>
    public static IReadOnlyList<string> ListUrls(Remains remains, MemberOptions options)
    {
        var members = ReadView(remains).Members.ToBuilder();
        foreach (var entry in remains.ConfChanges.Where(entry => entry.Index > (remains.Snapshot?.Id.Index ?? 0)))
        {
            var change = ConfChangeCodec.Decode(entry.Data.Span);
            if (change.Type == ConfChangeType.RemoveMember)
            {
                members.Remove(change.Member);
            }
            else if (TryRead(change) is { PeerUrls.IsEmpty: false } member)
            {
                members[change.Member] = member;
            }
        }

        var isNamed = members.Remove(remains.Identity?.Member ?? MemberId.None) && (members.Count > 0 || remains.Snapshot is not null);
        var initial = options.InitialCluster.Where(other => !isNamed && other.Name != options.Name);
        return [.. members.Values.SelectMany(static other => other.PeerUrls).Union(initial.SelectMany(static other => other.PeerUrls))];
    }

    /// <summary>Returns the cluster as the snapshot has it. One that holds no store says nothing, like one that is damaged.</summary>
    public static ClusterView ReadView(Remains remains)
    {
        try
        {
            return AppliedState.Load(remains.ReadSnapshotData(), readBackend: null).Cluster.View;
        }
        catch (Exception malformed) when (malformed is V2StoreFormatException or MemberStartException)
        {
            return ClusterView.Empty;
        }
    }

    /// <summary>Whether a stopped member has or had peers. A single one is left as it is, for its operator.</summary>
    public static bool Exist(IFileSystem files, MemberOptions options)
    {
        var directory = options.ForDirectory(instruments: null);
        using var remains = new Remains(files, directory);
        return new RepairFiles(files, directory).IsUnfinished || (remains.WasForced
            ? HaveJoined(files, options)
            : ListUrls(remains, options).Count > 0);
    }

    /// <summary>Whether the last start had <c>--force-new-cluster</c>, and the member has peers all the same.</summary>
    public static bool HaveJoined(IFileSystem files, MemberOptions options)
    {
        var directory = options.ForDirectory(instruments: null);
        if (!new DirectoryReader(files, directory).WasForced)
        {
            return false;
        }

        // A damaged log may end before the removal of the former peers.
        using var remains = new Remains(files, directory);
        var forcedIndex = new BackupTimelineMarkers(files, directory).ReadForcedIndex();
        return new RepairFiles(files, directory).ReadNote() is { PeerUrls.Count: > 0 }
            || ((remains.Snapshot?.Id.Index >= forcedIndex || remains.ConfChanges.Any(entry => entry.Index > forcedIndex))
                && remains.Identity is not null && ListUrls(remains, options with { InitialCluster = [] }).Count > 0);
    }

    /// <summary>Asks at the URLs, and at those that the responses add. Returns null if nobody of the cluster responds.</summary>
    /// <param name="urls">Where to ask.</param>
    /// <param name="identity">Null if it is lost. Then the member's name and peer URLs must match.</param>
    /// <param name="options">The member's settings.</param>
    /// <param name="inquiry">Queries the peers.</param>
    /// <param name="cancellationToken">Cancels the queries.</param>
    public static async Task<RepairPeers?> AskAsync(
        IReadOnlyList<string> urls, WalMetadata? identity, MemberOptions options, IClusterInquiry inquiry,
        CancellationToken cancellationToken)
    {
        var probe = new ClusterProbe(inquiry, options.ElectionTimeout, cancellationToken);
        identity ??= (
            from cluster in (await probe.AskAsync(urls)).Clusters
            let own = OwnPeerUrls.FindMember(options, cluster.Members) is { } found && found.Name == options.Name ? found : null
            orderby own is null
            select new WalMetadata(own?.Id ?? MemberId.None, cluster.Id)).FirstOrDefault();
        if (identity is not { } self || await probe.AskClusterAsync(self, urls) is not { } lists || !lists.Listed.Any())
        {
            return null;
        }

        ImmutableArray<MemberRecord> members =
        [
            .. lists.Listed.GroupBy(static member => member.Id).Select(static views => MemberLists.RecordOf(views.First()) with
            {
                PeerUrls = [.. views.SelectMany(static view => view.PeerUrls).Distinct()],
                IsLearner = views.All(static view => view.IsLearner),
            }),
        ];
        var running = members.Where(peer => peer.Id != self.Member && lists.HasAny(peer.PeerUrls)).ToList();
        var programs = await Task.WhenAll(
            running.Select(peer => PeerProgram.QueryAsync(peer, inquiry, options.ElectionTimeout, cancellationToken)));
        var sources = running.Zip(programs).Where(static pair => EtcdVersion.TryParse(pair.Second?.Cluster, out _)).ToList();
        return new RepairPeers(
            self, members, [.. sources.Select(static pair => pair.First)],
            new ProbedPeers([.. sources.Select(static pair => pair.Second).OfType<PeerProgram>()]))
        {
            Self = [.. lists.Listed.Where(member => member.Id == self.Member)],
            Silent = [.. members.Except(running).Where(peer => !peer.IsLearner && peer.Id != self.Member)],
        };
    }

    /// <summary>Returns null unless the change describes a member.</summary>
    public static MemberRecord? TryRead(ConfChange change)
    {
        try
        {
            return MemberJson.Read(change.Context, new MemberRecord { Id = change.Member });
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
