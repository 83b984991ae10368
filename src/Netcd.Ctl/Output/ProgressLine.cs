namespace Netcd.Ctl.Output;

/// <summary>A progress bar for long operations. Shown only on a terminal, not in a file or pipe.</summary>
internal sealed class ProgressLine(Terminal console, int total) : IDisposable
{
    private const int UpdateInterval = 100;
    private const int BarWidth = 30;

    private int _shown;

    public void Show(int done)
    {
        if (console.IsErrorTerminal && done - _shown >= UpdateInterval)
        {
            var filled = (int)((long)BarWidth * done / Math.Max(done, total));
            console.Errors.Write($"\r{done} of {total} [{new string('#', filled),-BarWidth}]");
            console.Errors.Flush();
            _shown = done;
        }
    }

    public void Dispose()
    {
        if (_shown > 0)
        {
            console.Errors.Write("\r\u001b[K");
        }
    }
}
