using Netcd.Client.Watching;

namespace Netcd.Client.Tests.Keeping;

/// <summary>A simulated process that repeatedly acquires the lock or leadership.</summary>
internal sealed class LockContender : IDisposable
{
    private readonly ClientSimulation _simulation;
    private readonly SimulatedProcessClock _clock;
    private readonly LossyNetwork _network;
    private readonly NetcdClient _client;
    private readonly TimeSpan _timeToLive;
    private readonly int _maxWorkMs;
    private readonly bool _suspends; // Otherwise its wall clock jumps. No client could detect both at once.
    private Task _running = Task.CompletedTask;

    public LockContender(string name, ClientSimulation simulation, FakeStore store, Random random)
    {
        _simulation = simulation;
        _clock = new SimulatedProcessClock(simulation, name);
        _network = new LossyNetwork(simulation, _clock, store, random);
        _maxWorkMs = random.Next(1, 20_000);
        _client = new NetcdClient(
            new NetcdClientOptions { Endpoints = [new("http://m:1"), new("http://n:1")], Wrap = _ => _network, Time = _clock });
        _timeToLive = TimeSpan.FromSeconds(random.Next(1, 10));
        _suspends = random.Next(2) == 0;
    }

    /// <summary>The most recent acquisition.</summary>
    public Ownership? Last { get; private set; }

    public int AcquiredCount { get; private set; }

    public int LostCount { get; private set; }

    public bool HasStopped => _running.IsCompletedSuccessfully;

    public void Start(Func<NetcdClient, TimeSpan, CancellationToken, Task<Ownership>> acquire, CancellationToken cancellationToken) =>
        _running = RunAsync(acquire, cancellationToken);

    public void InjectFault(Random random)
    {
        switch (random.Next(6))
        {
            case 0:
                _clock.Pause();
                break;
            case 1:
                _simulation.Resume(_clock);
                break;
            case 2:
                _network.IsPartitioned = !_network.IsPartitioned;
                break;
            case 3 when _suspends:
                _clock.Suspend();
                break;
            case 3:
                _clock.WallClockOffset = TimeSpan.FromSeconds(random.Next(-1_000, 1_000));
                break;
            default:
                break; // No fault: just let time pass.
        }
    }

    public void Recover()
    {
        (_network.IsPartitioned, _network.IsReliable) = (false, true);
        _simulation.Resume(_clock);
    }

    public void Dispose() => _client.Dispose();

    private async Task RunAsync(
        Func<NetcdClient, TimeSpan, CancellationToken, Task<Ownership>> acquire, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                var ownership = await acquire(_client, _timeToLive, cancellationToken);
                await using var handle = ownership.Handle;
                (Last, AcquiredCount) = (ownership, AcquiredCount + 1);
                using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, ownership.Lost);
                await ClockDelay.WaitAsync(TimeSpan.FromMilliseconds(_maxWorkMs), _clock, linked.Token).ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing);
                LostCount += ownership.Lost.IsCancellationRequested ? 1 : 0;
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
            }
        }
    }
}
