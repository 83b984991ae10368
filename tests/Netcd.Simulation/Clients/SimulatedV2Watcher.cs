using Netcd.Simulation.Checks;
using Netcd.Simulation.Running;
using Netcd.Store.V2;
using Netcd.Store.V2.Events;
using Netcd.Store.V2.Watching;

namespace Netcd.Simulation.Clients;

/// <summary>A v2 client that watches a key recursively, moves between members, and resumes after the last event.</summary>
internal sealed class SimulatedV2Watcher(Simulation simulation, SimulationRandom random, int number, KeyPath prefix)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(300);

    private readonly V2WatchChecks _checks = new(simulation.Checks.History, $"watcher {number} of {prefix}", prefix);
    private SimulatedProcess? _process;
    private V2Watcher? _watcher;
    private ValueTask<StoreEvent?>? _waiting;

    public string Name => $"watcher {number} of {prefix}";

    public long Count => _checks.Count;

    /// <summary>The first event that it has not received, or null if it is up to date.</summary>
    public V2EventRecord? Missed => _checks.Missed(simulation.Checks.History.LastIndex);

    /// <summary>Connects to a member, and reconnects whenever that member is gone.</summary>
    public void Start()
    {
        if (_process is null or { IsDead: true } || random.Percent(3))
        {
            Connect();
        }

        simulation.Timeline.After(RetryInterval, Start);
    }

    public void AfterIteration(Host host)
    {
        if (_process is null || host.Process != _process)
        {
            return;
        }

        while (_watcher is { } watcher)
        {
            var waiting = _waiting ?? watcher.NextAsync(CancellationToken.None);
            _waiting = waiting;
            if (!waiting.IsCompleted)
            {
                return;
            }

            _waiting = null;
            if (waiting.GetAwaiter().GetResult() is not { } received)
            {
                Disconnect(); // The watcher was too slow, or a snapshot replaced the events that it was waiting for.
                return;
            }

            for (var i = 0; i < simulation.Bug.DeliveryCount(received); i++)
            {
                _checks.OnEvent(received);
            }
        }
    }

    private void Connect()
    {
        Disconnect();
        var host = random.Pick(simulation.Hosts);
        if (host.ServingMember is not { } member)
        {
            return;
        }

        var result = member.V2Store.Watch(prefix, recursive: true, stream: true, _checks.Since);
        if (result is V2WatchResult.Refused)
        {
            _checks.OnHistoryCleared(member.V2Store.CurrentIndex); // Like a client that rereads all keys.
            result = member.V2Store.Watch(prefix, recursive: true, stream: true, _checks.Since);
        }

        if (result is V2WatchResult.Watching { Watcher: var watcher })
        {
            (_process, _watcher) = (host.Process, watcher);
            AfterIteration(host);
        }
    }

    private void Disconnect()
    {
        _watcher?.Dispose();
        (_process, _watcher, _waiting) = (null, null, null);
    }
}
