using System.Buffers;
using System.Text;

namespace Netcd.Logging;

/// <summary>
/// Writes lines to a stream on a dedicated thread, so that a slow reader of stderr blocks no request. Thread-safe. Lines are in the
/// stream once <see cref="Flush"/> returns; the process calls it on every exit path.
/// </summary>
internal sealed class LogWriter : IDisposable
{
    /// <summary>The limit on queued text. Further lines are dropped and counted.</summary>
    private const int MaxQueuedBytes = 1024 * 1024;

    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private readonly object _gate = new();
    private readonly Stream _stream;
    private readonly Func<long, string> _droppedLine;
    private readonly Action<IOException>? _onFailure;
    private readonly Thread _thread;
    private ArrayBufferWriter<byte> _queued = new();
    private ArrayBufferWriter<byte> _writing = new();
    private long _droppedLines;
    private bool _isWriting;
    private bool _isStopped;
    private bool _isFailing; // Writer thread only.

    /// <param name="stream">The destination.</param>
    /// <param name="droppedLine">Formats the line that reports a number of dropped lines.</param>
    /// <param name="onFailure">Called when a write fails, once until writing succeeds again.</param>
    public LogWriter(Stream stream, Func<long, string> droppedLine, Action<IOException>? onFailure)
    {
        _stream = stream;
        _droppedLine = droppedLine;
        _onFailure = onFailure;
        _thread = new Thread(Run) { IsBackground = true, Name = "log" };
        _thread.Start();
    }

    /// <summary>Queues a line, which must end with a line feed. Never waits for the stream.</summary>
    public void Write(string line)
    {
        lock (_gate)
        {
            if (_queued.WrittenCount + line.Length > MaxQueuedBytes)
            {
                _droppedLines++;
                return;
            }

            Encoding.UTF8.GetBytes(line, _queued);
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Waits until every line queued so far is in the stream, for at most two seconds.</summary>
    public void Flush()
    {
        var deadlineMs = Environment.TickCount64 + (long)FlushTimeout.TotalMilliseconds;
        lock (_gate)
        {
            while (_queued.WrittenCount > 0 || _isWriting)
            {
                var remainingMs = deadlineMs - Environment.TickCount64;
                if (remainingMs <= 0 || !Monitor.Wait(_gate, TimeSpan.FromMilliseconds(remainingMs)))
                {
                    return;
                }
            }
        }
    }

    public void Dispose()
    {
        Flush();
        lock (_gate)
        {
            _isStopped = true;
            Monitor.PulseAll(_gate);
        }

        _thread.Join(FlushTimeout);
    }

    private void Run()
    {
        while (WaitAndSwapBuffers())
        {
            try
            {
                _stream.Write(_writing.WrittenSpan);
                _stream.Flush();
                _isFailing = false;
            }
            catch (IOException failure)
            {
                // If the stream is stderr, there is nowhere to report this. The server must keep running.
                if (!_isFailing)
                {
                    _onFailure?.Invoke(failure);
                }

                _isFailing = true;
            }

            _writing.ResetWrittenCount();
        }
    }

    private bool WaitAndSwapBuffers()
    {
        lock (_gate)
        {
            _isWriting = false;
            Monitor.PulseAll(_gate);
            while (_queued.WrittenCount == 0 && !_isStopped)
            {
                Monitor.Wait(_gate);
            }

            (_queued, _writing) = (_writing, _queued);
            if (_droppedLines > 0)
            {
                Encoding.UTF8.GetBytes(_droppedLine(_droppedLines), _writing);
                _droppedLines = 0;
            }

            _isWriting = _writing.WrittenCount > 0;
            return _isWriting;
        }
    }
}
