using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Clusters;

/// <summary>
/// The links between members, which a test can cut or delay. Peers reach each member through a <see cref="TcpRelay"/>. A cut link
/// holds bytes until it heals, as TCP retransmission would.
/// </summary>
public sealed class ClusterNetwork(ProcessCluster cluster) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly HashSet<(ProcessMember From, ProcessMember To)> _cuts = [];
    private readonly Dictionary<(ProcessMember From, ProcessMember To), TimeSpan> _delays = [];
    private readonly List<TcpRelay> _relays = [];
    private TaskCompletionSource _changed = NewSignal();

    /// <summary>The one-way delay of all links, which <see cref="Heal"/> keeps.</summary>
    public TimeSpan Latency { get; set; }

    /// <summary>Starts a relay for a member and returns the URL that its peers should use.</summary>
    internal string Connect(ProcessMember member)
    {
        var relay = new TcpRelay(member.Options.PeerPort, (near, far) => LinksBetween(FindDialer(near, far), member));
        lock (_gate)
        {
            _relays.Add(relay);
        }

        return $"{(member.Options.HasPeerTls ? "https" : "http")}://127.0.0.1:{relay.Port}";
    }

    /// <summary>Cuts a member off from all others, in both directions.</summary>
    public void Isolate(ProcessMember member)
    {
        member.IsCutOff = true;
        foreach (var other in cluster.Members.Where(other => other != member))
        {
            Cut(member, other);
            Cut(other, member);
        }
    }

    /// <summary>Blocks traffic from one member to another. The opposite direction still works.</summary>
    public void Cut(ProcessMember from, ProcessMember to)
    {
        lock (_gate)
        {
            _cuts.Add((from, to));
        }
    }

    /// <summary>Adds latency between two members, in both directions.</summary>
    public void Delay(ProcessMember one, ProcessMember other, TimeSpan delay)
    {
        lock (_gate)
        {
            _delays[(one, other)] = _delays[(other, one)] = delay;
        }
    }

    /// <summary>Undoes every cut and delay.</summary>
    public void Heal()
    {
        TaskCompletionSource changed;
        lock (_gate)
        {
            _cuts.Clear();
            _delays.Clear();
            (changed, _changed) = (_changed, NewSignal());
        }

        foreach (var member in cluster.Members)
        {
            member.IsCutOff = false;
        }

        changed.SetResult();
    }

    public void Dispose() => _relays.ForEach(static relay => relay.Dispose());

    /// <summary>Returns the member whose process owns the other end of a connection, or null.</summary>
    private ProcessMember? FindDialer(int sourcePort, int targetPort)
    {
        var members = cluster.Members;
        var dialer = SocketOwner.Find(members.Select(member => member.ProcessId).OfType<int>(), sourcePort, targetPort);
        return dialer is null ? null : members.FirstOrDefault(member => member.ProcessId == dialer);
    }

    /// <summary>A dialer that is no member gets only the latency of all links.</summary>
    private (TcpRelay.ILink, TcpRelay.ILink) LinksBetween(ProcessMember? dialer, ProcessMember target) =>
        (new Link(this, dialer ?? target, target), new Link(this, target, dialer ?? target));

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private TimeSpan DelayOf(ProcessMember from, ProcessMember to)
    {
        lock (_gate)
        {
            return Latency + _delays.GetValueOrDefault((from, to));
        }
    }

    private Task? HealSignalIfCut(ProcessMember from, ProcessMember to)
    {
        lock (_gate)
        {
            return _cuts.Contains((from, to)) ? _changed.Task : null;
        }
    }

    private sealed class Link(ClusterNetwork network, ProcessMember from, ProcessMember to) : TcpRelay.ILink
    {
        public TimeSpan Delay => network.DelayOf(from, to);

        public async Task WaitUntilOpenAsync(CancellationToken cancellationToken)
        {
            while (network.HealSignalIfCut(from, to) is { } change)
            {
                await change.WaitAsync(cancellationToken);
            }
        }
    }
}
