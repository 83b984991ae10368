using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Running;

/// <summary>
/// The links between members, which a test can cut or delay. Peers reach each member through a <see cref="PeerProxy"/>. A cut link
/// holds bytes until it heals, as TCP retransmission would.
/// </summary>
internal sealed class ClusterNetwork(ProcessCluster cluster) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly HashSet<(ProcessMember From, ProcessMember To)> _cuts = [];
    private readonly Dictionary<(ProcessMember From, ProcessMember To), TimeSpan> _delays = [];
    private readonly List<PeerProxy> _proxies = [];
    private TaskCompletionSource _changed = NewSignal();

    /// <summary>Starts a proxy for a member and returns the URL that its peers should use.</summary>
    public string Connect(ProcessMember member)
    {
        var proxy = new PeerProxy(this, member, FreePorts.Take());
        lock (_gate)
        {
            _proxies.Add(proxy);
        }

        return proxy.Url;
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

    /// <summary>Completes once bytes may pass. Never delays a sender that is not a member.</summary>
    public async Task WaitForLinkAsync(ProcessMember? from, ProcessMember? to, CancellationToken cancellationToken)
    {
        if (from is null || to is null)
        {
            return;
        }

        await Task.Delay(DelayOf(from, to), cancellationToken);
        while (HealSignalIfCut(from, to) is { } change)
        {
            await change.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Returns the member whose process owns the other end of a connection, or null.</summary>
    public ProcessMember? FindDialer(int sourcePort, int targetPort)
    {
        var members = cluster.Members;
        var dialer = SocketOwner.Find(members.Select(member => member.ProcessId).OfType<int>(), sourcePort, targetPort);
        return dialer is null ? null : members.FirstOrDefault(member => member.ProcessId == dialer);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var proxy in _proxies)
        {
            await proxy.DisposeAsync();
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private TimeSpan DelayOf(ProcessMember from, ProcessMember to)
    {
        lock (_gate)
        {
            return _delays.GetValueOrDefault((from, to));
        }
    }

    private Task? HealSignalIfCut(ProcessMember from, ProcessMember to)
    {
        lock (_gate)
        {
            return _cuts.Contains((from, to)) ? _changed.Task : null;
        }
    }
}
