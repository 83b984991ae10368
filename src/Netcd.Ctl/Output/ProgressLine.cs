namespace Netcd.Ctl.Output;

/// <summary>A progress line for long operations. Shown only on a terminal, not in a file or pipe.</summary>
internal sealed class ProgressLine(Terminal console, int total) : IDisposable
{
    private const int UpdateInterval = 100;

    private bool _isShown;

    public void Show(int done)
    {
        if (console.IsErrorTerminal && done % UpdateInterval == 0)
        {
            console.Errors.Write($"\r{done} of {total}");
            console.Errors.Flush();
            _isShown = true;
        }
    }

    public void Dispose()
    {
        if (_isShown)
        {
            console.Errors.Write("\r\u001b[K");
        }
    }
}
