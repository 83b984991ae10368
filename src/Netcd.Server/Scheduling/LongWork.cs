using System.Runtime.CompilerServices;

namespace Netcd.Server.Scheduling;

/// <summary>
/// Awaiting it moves a call that computes for long to a thread of its own, up to its next wait: so its answer is made and encoded there,
/// too. The threads of the pool and of the sockets are few, and carry the heartbeats between members.
/// </summary>
/// <remarks>Work waits only for work of about its own length, so that a page of a list does not wait for whole lists.</remarks>
public readonly record struct LongWork : INotifyCompletion
{
    private const long NsPerMs = 1_000_000;
    private const int Brief = 0;

    /// <summary>More at once would end no sooner, and hold more answers in memory. With one, a hash would hold up all large ranges.</summary>
    public static readonly int ThreadsOfLaneMax = Math.Max(2, Environment.ProcessorCount);

    private static readonly SemaphoreSlim[] Turns = [new(ThreadsOfLaneMax), new(ThreadsOfLaneMax), new(ThreadsOfLaneMax)];

    [ThreadStatic]
    private static int _laneOfThread;

    private readonly int _lane;

    /// <param name="estimateNs">How long the work takes; the order of magnitude is enough.</param>
    public LongWork(long estimateNs) => _lane = estimateNs switch
    {
        <= 2 * NsPerMs => Brief,
        <= 20 * NsPerMs => 1,
        <= 200 * NsPerMs => 2,
        _ => 3,
    };

    public bool IsCompleted => _lane <= _laneOfThread;

    /// <summary>For making and encoding a message of so many keys, events or leases, with so many bytes in all.</summary>
    public static LongWork ToAnswer(long items, long bytes) => new((items * 2000) + (bytes * 3));

    public LongWork GetAwaiter() => this;

    public void OnCompleted(Action continuation) => _ = RunAsync(_lane, continuation);

    public void GetResult()
    {
    }

    private static async Task RunAsync(int lane, Action rest)
    {
        var turns = Turns[lane - 1];
        await turns.WaitAsync();
        try
        {
            new Thread(Run) { IsBackground = true, Name = "netcd long call" }.Start();
        }
        catch (OutOfMemoryException)
        {
            turns.Release(); // The process may have no more threads. The call is answered all the same.
            await Task.Run(rest);
        }

        void Run()
        {
            _laneOfThread = lane;
            rest(); // The rest of an async method, which puts its exceptions into its task.
            turns.Release();
        }
    }
}
