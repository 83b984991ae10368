using System.Collections.Concurrent;

namespace Netcd.TestKit.Processes;

/// <summary>The single thread that starts child processes.</summary>
/// <remarks>
/// A child asks to be killed when its parent dies, and on Linux the parent is the thread that forked it (prctl(2), PR_SET_PDEATHSIG).
/// Pool threads may exit at any time; this thread lives as long as the test host.
/// </remarks>
internal static class SpawnThread
{
    private static readonly BlockingCollection<Action> Work = StartThread();

    public static T Run<T>(Func<T> start)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Work.Add(() =>
        {
            try
            {
                result.SetResult(start());
            }
            catch (SystemException failure) // Process.Start: Win32Exception, InvalidOperationException.
            {
                result.SetException(failure);
            }
        });
        return result.Task.GetAwaiter().GetResult();
    }

    private static BlockingCollection<Action> StartThread()
    {
        var work = new BlockingCollection<Action>(boundedCapacity: 64);
        var thread = new Thread(() =>
        {
            foreach (var action in work.GetConsumingEnumerable())
            {
                action();
            }
        })
        {
            IsBackground = true,
            Name = "spawn child processes",
        };
        thread.Start();
        return work;
    }
}
