using Netcd.Disk;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Options;

namespace Netcd.Server.Repair;

/// <summary>Distinguishes a wrong <c>--wal-dir</c> from damage. Both look like a log that does not fit the state.</summary>
/// <remarks>Each method returns what is wrong and what to do, or null.</remarks>
internal sealed class RepairOwnerCheck(Remains remains, MemberOptions options)
{
    public const string Remedy = "Give the --wal-dir with which this member was started before, and check that it is mounted";

    private readonly string _wal = remains.WalPath;
    private readonly bool _hasLog = remains.HasLog;
    private readonly WalMetadata? _logged = remains.Identity;
    private readonly List<ConfChange> _changes = [.. remains.ConfChanges.Select(static entry => ConfChangeCodec.Decode(entry.Data.Span))];
    private readonly IReadOnlyList<(string Path, IReadOnlyList<MemberId> Members)> _states = remains.ListStates();

    /// <summary>Checks that the log and the state are of one member, as far as the files show.</summary>
    /// <param name="identity">That of the note, or else of the log; null if both are lost.</param>
    public string? CheckFiles(WalMetadata? identity) =>
        !_hasLog ? $"{_wal} holds no log. {Remedy}. If the log is lost, move the data directory away, and start with --rejoin"
        : identity is not { } self ? null
        : _logged is { } logged && logged != self ? $"the log in {_wal} is of member {logged.Member}, not of {self.Member}. {Remedy}"
        : CheckStates(self.Member, fellows: []);

    /// <summary>Checks the flags against the log, which does not know of a new name.</summary>
    public string? CheckLoggedName() => CheckName(
        _logged?.Member ?? MemberId.None,
        [
            .. _changes.Where(change => change.Member == _logged?.Member && change.Type != ConfChangeType.RemoveMember)
                .Select(RepairPeers.TryRead).OfType<MemberRecord>().Select(static self => (self.Name, self.PeerUrls.AsEnumerable())),
        ]);

    /// <summary>Checks that the member is where its files say that the peers dial it.</summary>
    public string? CheckLoggedUrls() => CheckUrls(
        options,
        _changes.Where(change => change.Member == _logged?.Member && change.Type != ConfChangeType.RemoveMember)
            .Select(RepairPeers.TryRead).LastOrDefault(static self => self is { PeerUrls.IsEmpty: false })?.PeerUrls
        ?? RepairPeers.ReadView(remains).Members.GetValueOrDefault(_logged?.Member ?? MemberId.None)?.PeerUrls ?? []);

    /// <summary>Compares schemes, ports and literal addresses. A proxy may explain a difference, so it refuses nothing.</summary>
    public static string? CheckUrls(MemberOptions options, IReadOnlyList<string> dialed)
    {
        return dialed.Count == 0 || options.ListenPeerUrls.IsEmpty || dialed.Any(url => options.ListenPeerUrls.Any(own => Fits(url, own)))
            ? null
            : $"its own peer URL may be wrong: its peers dial it at {string.Join(',', dialed)}, but --listen-peer-urls is "
                + string.Join(',', options.ListenPeerUrls);

        static bool Fits(string url, string listened) =>
            !Uri.TryCreate(url, UriKind.Absolute, out var target) || !Uri.TryCreate(listened, UriKind.Absolute, out var own)
            || (target.Scheme == own.Scheme && target.Port == own.Port
                && (target.Host == own.Host || own.Host is "0.0.0.0" or "[::]"
                    || target.HostNameType == UriHostNameType.Dns || own.HostNameType == UriHostNameType.Dns));
    }

    /// <summary>Checks the flags and the state against what the peers say.</summary>
    public string? Check(RepairPeers peers) =>
        CheckName(peers.Identity.Member, [.. peers.Self.Select(static self => (self.Name, self.PeerUrls.AsEnumerable()))])
        ?? CheckStates(peers.Identity.Member, peers.Members.Select(static member => member.Id));

    private string? CheckName(MemberId id, List<(string Name, IEnumerable<string> Urls)> views)
    {
        string[] own = [.. options.AdvertisePeerUrls ?? [], .. options.ListenPeerUrls];
        return views is not [.., var (name, urls)] || views.Exists(view => view.Name == options.Name || view.Urls.Intersect(own).Any())
            ? null
            : $"the log in {_wal} is of member {id} (\"{name}\" at {string.Join(',', urls)}), and neither --name nor "
                + $"--initial-advertise-peer-urls fits that. {Remedy}, or correct those flags";
    }

    /// <summary>A member that is still joining has a state from before its addition. That has others of its cluster.</summary>
    private string? CheckStates(MemberId id, IEnumerable<MemberId> fellows)
    {
        HashSet<MemberId> cluster = [id, .. fellows, .. _changes.Select(static change => change.Member)];
        return _states.Where(state => !cluster.Overlaps(state.Members))
            .Select(state => $"{state.Path} is of another cluster than member {id}, whose log is in {_wal}. {Remedy}").FirstOrDefault();
    }
}
