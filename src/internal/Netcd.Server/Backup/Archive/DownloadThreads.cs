namespace Netcd.Server.Backup.Archive;

/// <summary>Runs downloads in order, on threads that it starts when all others are busy. They would block the pool.</summary>
internal sealed class DownloadThreads(int threadsMax) : IDisposable
{
    private readonly Queue<Action> _queue = new();
    private int _threads;
    private int _idleThreads;
    private bool _isDisposed;

    public void Start(Action download)
    {
        lock (_queue)
        {
            _queue.Enqueue(download);
            Monitor.Pulse(_queue);
            if (_queue.Count > _idleThreads && _threads < threadsMax)
            {
                _threads++;
                new Thread(Run) { IsBackground = true, Name = "download" }.Start();
            }
        }
    }

    /// <summary>Each thread ends after its current download.</summary>
    public void Dispose()
    {
        lock (_queue)
        {
            _isDisposed = true;
            Monitor.PulseAll(_queue);
        }
    }

    private void Run()
    {
        while (WaitForNext() is { } download)
        {
            try
            {
                download();
            }
            catch (Exception)
            {
                // The top of a thread. The reader gets the failure too, and an object that nobody needs may fail.
            }
        }
    }

    private Action? WaitForNext()
    {
        lock (_queue)
        {
            _idleThreads++;
            while (_queue.Count == 0 && !_isDisposed)
            {
                Monitor.Wait(_queue);
            }

            _idleThreads--;
            return _isDisposed ? null : _queue.Dequeue();
        }
    }
}
