namespace Netcd.LoadTest.Workloads.V3.Scale;

/// <summary>Repeats an action on a thread of its own while another runs.</summary>
internal static class Repeater
{
    public static Task<T> OnOwnThread<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>The action runs at least once. If it fails, so does this call.</summary>
    public static void While(Action work, TimeSpan interval, Action action)
    {
        using var stop = new ManualResetEventSlim();
        var repeating = Task.Factory.StartNew(Repeat, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        try
        {
            work();
        }
        finally
        {
            stop.Set();
            repeating.GetAwaiter().GetResult();
        }

        void Repeat()
        {
            do
            {
                action();
            }
            while (!stop.Wait(interval));
        }
    }
}
