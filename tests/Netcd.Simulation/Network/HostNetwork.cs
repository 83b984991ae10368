using Netcd.Raft.Messages;
using Netcd.Server.Options;
using Netcd.Simulation.Bugs;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Network;

/// <summary>
/// The links between all hosts. They delay messages, and can be set to lose, duplicate and reorder them or to abort snapshots.
/// </summary>
internal sealed class HostNetwork(Timeline timeline, SimulationRandom random, PlantedBug bug, RunTrace trace)
{
    private static readonly TimeSpan DelayMin = TimeSpan.FromMilliseconds(0.1);
    private static readonly TimeSpan DelayMax = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan RedialTimeMax = TimeSpan.FromMilliseconds(30);
    private static readonly TimeSpan SnapshotTimeMax = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, int> _hosts = new(StringComparer.Ordinal); // By their peer URLs.
    private readonly List<SimulatedTransport?> _listening = [];
    private readonly List<List<Link>> _links = [];

    /// <summary>Counts lost, duplicated and reordered messages, and snapshots.</summary>
    public NetworkCounters Counters { get; } = new();

    /// <summary>The percentage of snapshot transfers that are aborted.</summary>
    public int BrokenSnapshotsPercent { get; set; }

    public Timeline Timeline => timeline;

    public PlantedBug Bug => bug;

    /// <summary>Called for every message sent.</summary>
    public Action<SimulatedTransport, Message>? Sent { get; set; }

    /// <summary>Replaces a message that arrives at a member.</summary>
    public Func<SimulatedTransport, Message, Message>? Arriving { get; set; }

    /// <summary>Null if all processes are of this release.</summary>
    public OlderReleases? Releases { get; init; }

    /// <summary>Called when a forwarded renewal of a lease reaches a member.</summary>
    public Action<Server.Member, long>? RenewalArrived { get; set; }

    /// <summary>The hosts whose start waits for a repair, and serves pieces meanwhile.</summary>
    public Dictionary<int, (SimulatedProcess? Process, PieceResponder Respond)> Waiting { get; } = [];

    /// <summary>Adds a host and returns its number.</summary>
    public int AddHost(string peerUrl)
    {
        var number = _listening.Count;
        _hosts.Add(peerUrl, number);
        _listening.Add(null);
        foreach (var links in _links)
        {
            links.Add(new Link());
        }

        _links.Add([.. Enumerable.Range(0, number + 1).Select(_ => new Link())]);
        return number;
    }

    public Link this[int from, int to] => _links[from][to];

    public IEnumerable<Link> All => _links.SelectMany(links => links);

    public void Listen(int host, SimulatedTransport transport) => _listening[host] = transport;

    public int? FindHost(IEnumerable<string> peerUrls)
    {
        foreach (var url in peerUrls)
        {
            if (_hosts.TryGetValue(url, out var host))
            {
                return host;
            }
        }

        return null;
    }

    /// <summary>
    /// Returns the transport that listens on the target host, if its process is running and the link is up in both directions.
    /// </summary>
    public SimulatedTransport? FindReachable(int from, int to) =>
        _listening[to] is { IsOpen: true } other && !this[from, to].IsCut && !this[to, from].IsCut ? other : null;

    /// <summary>Closes the connections of a process that has exited. Its host refuses the redials that reach it.</summary>
    public void Close(int host)
    {
        for (var peer = 0; peer < _listening.Count; peer++)
        {
            if (peer != host && FindReachable(host, peer) is not null)
            {
                RefuseRedial(peer, host);
            }
        }
    }

    /// <summary>Tells the member on one host that another refused its redial, after the messages that were on their way.</summary>
    public void RefuseRedial(int from, int to)
    {
        if (_listening[from] is { IsOpen: true } dialer && _listening[to] is { } target)
        {
            var brokenAt = this[to, from].LastArrival > timeline.Now ? this[to, from].LastArrival : timeline.Now;
            timeline.At(
                brokenAt + random.Between(DelayMax, RedialTimeMax),
                () => dialer.Process.Execute(() => dialer.Receiver.ReportConnectionRefused(target.Options.Id)));
        }
    }

    public void Send(SimulatedTransport from, int to, Message message)
    {
        foreach (var sent in bug.OnSend(this, from, Releases?.OnSend(from.Process, message) ?? message))
        {
            Transmit(from, to, sent);
        }
    }

    /// <summary>Transmits a message without passing it through the planted bug's send hook.</summary>
    public void Transmit(SimulatedTransport from, int to, Message message)
    {
        Sent?.Invoke(from, message);
        var link = this[from.Host, to];
        if (link.IsCut || random.Percent(link.LossPercent))
        {
            Counters.Lost++;
            link.CountAffected();
            Drop(from, message);
            return;
        }

        var copies = 1;
        if (random.Percent(link.DuplicationPercent) && message.Type != MessageType.Propose)
        {
            // Proposals are never duplicated: Raft does not deduplicate them, and no real connection delivers them twice.
            Counters.Duplicated++;
            link.CountAffected();
            copies = 2;
        }

        for (var i = 0; i < copies; i++)
        {
            var arrival = timeline.Now + Delay(link);
            if (!link.Reorders)
            {
                arrival = arrival > link.LastArrival ? arrival : link.LastArrival;
            }
            else if (arrival < link.LastArrival)
            {
                Counters.Reordered++;
                link.CountAffected();
            }

            link.LastArrival = arrival;
            timeline.At(arrival, () => Arrive(from, to, message));
        }
    }

    /// <summary>Draws a one-way delay.</summary>
    public TimeSpan Delay(Link link)
    {
        var delay = random.Between(DelayMin, DelayMax);
        if (link.ExtraDelayMax == TimeSpan.Zero)
        {
            return delay;
        }

        link.CountAffected();
        return delay + random.Between(TimeSpan.Zero, link.ExtraDelayMax);
    }

    /// <summary>Draws the transfer time of a snapshot. Snapshots are large, so many messages overtake them.</summary>
    public TimeSpan SnapshotTime() => random.Between(TimeSpan.Zero, SnapshotTimeMax);

    /// <summary>Returns the number of bytes after which a snapshot transfer is aborted, or null if it completes.</summary>
    public int? BreaksAt(int bytes)
    {
        if (!random.Percent(BrokenSnapshotsPercent))
        {
            return null;
        }

        Counters.BrokenSnapshots++;
        return random.Below(bytes);
    }

    private void Arrive(SimulatedTransport from, int to, Message message)
    {
        var other = _listening[to];
        if (this[from.Host, to].IsCut || other is not { IsOpen: true } || !other.IsRecipient(from, message.To))
        {
            if (this[from.Host, to].IsCut)
            {
                this[from.Host, to].CountAffected();
            }

            Drop(from, message);
            return;
        }

        if (other.HasRemoved(from))
        {
            from.Process.Execute(from.Receiver.ReportOwnRemoval);
            return;
        }

        other.AddRemote(from);
        trace.Add(((ulong)message.Type << 32) ^ message.Term ^ (message.Previous.Index << 8), timeline.Now);
        if ((Releases is null ? message : Releases.OnArrival(other.Process, message)) is not { } read)
        {
            return;
        }

        other.Process.Execute(() =>
        {
            foreach (var delivered in bug.OnArrival(this, other, Arriving?.Invoke(other, read) ?? read))
            {
                other.Snapshots.OnArrival(delivered);
                if (!other.Receiver.TryReceive(delivered))
                {
                    Drop(from, message);
                }
            }
        });
    }

    /// <summary>The sender notices half of all losses, as it would with broken connections.</summary>
    private void Drop(SimulatedTransport from, Message message)
    {
        if (random.Percent(50))
        {
            timeline.After(DelayMax, () => from.Process.Execute(() => from.Receiver.ReportUnreachable(message.To)));
        }
    }
}
