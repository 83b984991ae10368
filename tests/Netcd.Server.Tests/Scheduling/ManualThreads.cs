using Netcd.Server.Scheduling;

namespace Netcd.Server.Tests.Scheduling;

/// <summary>A scheduler that runs its queue only when it is told to.</summary>
internal sealed class ManualThreads : SynchronizationContext, IMemberThreads
{
    private readonly Queue<Action> _work = new();

    public TaskCreationOptions WaiterOptions => TaskCreationOptions.None;

    public WorkerPool[] Pools => field ??= LongWork.CreatePools(this, processors: 2);

    public void Start(IDriverLoop driver) => throw new NotSupportedException();

    void IMemberThreads.Post(Action<object?> work, object? state) => Post(new SendOrPostCallback(work), state);

    public Task Run(Action work) => throw new NotSupportedException();

    public void StartWorker(Action work) => _work.Enqueue(work);

    public override void Post(SendOrPostCallback d, object? state) => _work.Enqueue(() => d(state));

    public bool RunNext()
    {
        var hasWork = _work.TryDequeue(out var work);
        Enter(() => work?.Invoke());
        return hasWork;
    }

    public void RunAll()
    {
        while (RunNext())
        {
        }
    }

    public void Enter(Action work)
    {
        var previous = Current;
        SetSynchronizationContext(this);
        try
        {
            work();
        }
        finally
        {
            SetSynchronizationContext(previous);
        }
    }
}
