using System.Runtime.InteropServices;

namespace Netcd.Ctl.Output.Progress;

/// <summary>The line on standard error that shows the newest <see cref="ProgressStep"/>, if that is a terminal. Thread-safe.</summary>
/// <remarks>The work only counts, and a timer draws. So the line also moves while a call blocks.</remarks>
/// <param name="console">The terminal.</param>
/// <param name="errors">Its standard error, without a <see cref="ProgressErasingWriter"/>.</param>
internal sealed class ProgressLine(Terminal console, TextWriter errors) : IDisposable
{
    private const string EraseLine = "\r\u001b[K";

    // The text is cut to the width. These are for a terminal that does not report its width, or has just been resized.
    private const string WrapOff = "\u001b[?7l";
    private const string WrapOn = "\u001b[?7h";

    /// <summary>Work that ends sooner shows nothing, unless it has a bar.</summary>
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan DrawInterval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly List<ProgressStep> _steps = [];
    private readonly List<TextWriter> _unflushed = [];
    private volatile ProgressStep? _current;
    private ITimer? _timer;
    private PosixSignalRegistration[]? _signals;
    private bool _isShown;
    private bool _isMidLine;
    private bool _hasNewOutput;
    private bool _isStopped;

    /// <summary>The newest step that has not ended. Null if there is none, or no terminal.</summary>
    public ProgressStep? Current => _current;

    /// <summary>Begins a step that shows the elapsed time, until it has a meter.</summary>
    /// <param name="activity">Such as "saving the snapshot".</param>
    public ProgressStep Begin(string activity)
    {
        var step = new ProgressStep(this, activity, console.Clock);
        if (console.IsErrorTerminal)
        {
            using var scope = _gate.EnterScope();
            _steps.Add(step);
            _current = step;
            _timer ??= console.Clock.CreateTimer(_ => Draw(), state: null, DrawInterval, DrawInterval);
        }

        return step;
    }

    /// <summary>Begins a step that counts its work. The total is null if it is unknown. A known number of keys gets a bar.</summary>
    public ProgressStep Begin(string activity, ProgressUnit unit, long? total)
    {
        var step = Begin(activity);
        step.Meter = new ProgressMeter(unit, console.Clock) { Total = total };
        step.HasBar = unit == ProgressUnit.Keys && total is not null;
        return step;
    }

    /// <summary>Erases the line, and keeps it away until the scope is disposed and the output has paused.</summary>
    /// <param name="writer">What is about to be written to.</param>
    /// <param name="endsLine">If not, the cursor stays behind a prompt or the like, which the line must not overwrite.</param>
    public Lock.Scope MakeRoom(TextWriter writer, bool endsLine)
    {
        var scope = _gate.EnterScope();
        Erase();
        _isMidLine = !endsLine;
        _hasNewOutput = true;
        if (!_unflushed.Contains(writer))
        {
            _unflushed.Add(writer);
        }

        return scope;
    }

    /// <summary>Flushes a writer, which the timer may do at the same time.</summary>
    public void Flush(TextWriter writer)
    {
        using var scope = _gate.EnterScope();
        writer.Flush();
    }

    /// <summary>Shows no line beside output for a program. With <c>ssh -t</c>, that program gets both streams as one.</summary>
    public void YieldToData()
    {
        using var scope = _gate.EnterScope();
        if (console.IsOutputTerminal)
        {
            Stop();
        }
    }

    /// <summary>Erases the line for good.</summary>
    public void Dispose()
    {
        using var scope = _gate.EnterScope();
        Stop();
        _timer?.Dispose();
        Array.ForEach(_signals ?? [], static signal => signal.Dispose());
    }

    /// <summary>Draws a step without waiting for the timer.</summary>
    internal void DrawNow(ProgressStep step, long done)
    {
        using var scope = _gate.EnterScope();
        if (_current == step && !_isMidLine && !_isStopped)
        {
            Show(ProgressText.Format(step.Read() with { Done = done }, console.MeasureErrorColumns()));
        }
    }

    internal void End(ProgressStep step)
    {
        if (!console.IsErrorTerminal)
        {
            return;
        }

        using var scope = _gate.EnterScope();
        _steps.Remove(step);
        _current = _steps.LastOrDefault();
        if (_current is null)
        {
            Erase();
            _timer?.Dispose();
            _timer = null;
        }
    }

    /// <summary>Skips its turn during a write, which may block for as long as a pager reads nothing.</summary>
    private void Draw()
    {
        if (!_gate.TryEnter())
        {
            return;
        }

        try
        {
            if (_current is not { } step || _isStopped)
            {
                return;
            }

            var reading = step.Read();
            if (_steps[0].Elapsed >= FirstDelay && !_isMidLine && !_hasNewOutput)
            {
                Show(ProgressText.Format(reading, console.MeasureErrorColumns()));
            }

            _hasNewOutput = false;
        }
        finally
        {
            _gate.Exit();
        }
    }

    private void Show(string text)
    {
        if (console.IsInBackground())
        {
            _isShown = false; // The line belongs to another job now.
            return;
        }

        _signals ??= [Register(PosixSignal.SIGINT), Register(PosixSignal.SIGTERM)];

        // A full buffer may have put the first half of a line on the screen.
        _unflushed.ForEach(static writer => writer.Flush());
        _unflushed.Clear();

        // The cursor rests at the left, so that the echo of Ctrl-C cannot wrap.
        errors.Write($"{EraseLine}{WrapOff}\r{text}{WrapOn}\r");
        errors.Flush();
        _isShown = true;
    }

    /// <summary>The signal keeps its effect. It must not wait for a write that blocks, before which the line was erased anyway.</summary>
    private PosixSignalRegistration Register(PosixSignal signal) => PosixSignalRegistration.Create(signal, _ =>
    {
        if (_gate.TryEnter(DrawInterval))
        {
            try
            {
                Stop();
            }
            finally
            {
                _gate.Exit();
            }
        }
    });

    private void Stop()
    {
        _isStopped = true;
        Erase();
    }

    private void Erase()
    {
        if (_isShown)
        {
            _isShown = false;
            errors.Write(EraseLine);
            errors.Flush();
        }
    }
}
