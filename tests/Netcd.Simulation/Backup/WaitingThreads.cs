using Netcd.Server.Scheduling;

namespace Netcd.Simulation.Backup;

/// <summary>Lets background work end only after the time that its calls of the object store have taken.</summary>
internal sealed class WaitingThreads(IMemberThreads process, TimeProvider time) : IMemberThreads
{
    private TimeSpan _waited;

    public TaskCreationOptions WaiterOptions => process.WaiterOptions;

    public WorkerPool[] Pools => process.Pools;

    public bool MayWaitForPeer => process.MayWaitForPeer;

    public void Post(Action<object?> work, object? state) => process.Post(work, state);

    public void Start(IDriverLoop driver) => process.Start(driver);

    public void Wait(TimeSpan latency) => _waited += latency;

    public async Task Run(Action work)
    {
        var waited = TimeSpan.Zero;
        await process.Run(() =>
        {
            _waited = TimeSpan.Zero;
            work();
            waited = _waited;
        });
        if (waited > TimeSpan.Zero)
        {
            await Task.Delay(waited + TimeSpan.FromMilliseconds(1), time); // A timer rounds down.
        }
    }
}
