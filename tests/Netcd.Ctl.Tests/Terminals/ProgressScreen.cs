using Netcd.Ctl.Output;
using Netcd.TestKit.Time;

namespace Netcd.Ctl.Tests.Terminals;

/// <summary>A terminal with virtual time, on which standard output and standard error meet.</summary>
internal sealed class ProgressScreen : IDisposable
{
    private readonly StringWriter _screen = new() { NewLine = "\n" };

    public ProgressScreen(bool isTerminal) =>
        Console = new Terminal(new MemoryStream("y\n"u8.ToArray()), _screen, _screen)
        {
            IsErrorTerminal = isTerminal,
            IsInputTerminal = isTerminal,
            IsOutputTerminal = isTerminal,
            Clock = Clock,
        };

    public TestClock Clock { get; } = new(DateTimeOffset.UnixEpoch);

    public Terminal Console { get; }

    /// <summary>Returns what is new since the last call: each progress line in brackets, and a tilde where one is erased.</summary>
    public string Take()
    {
        var text = _screen.ToString()
            .Replace("\r\u001b[K\u001b[?7l\r", "[", StringComparison.Ordinal)
            .Replace("\u001b[?7h\r", "]", StringComparison.Ordinal)
            .Replace("\r\u001b[K", "~", StringComparison.Ordinal);
        _screen.GetStringBuilder().Clear();
        return text;
    }

    /// <summary>Lets time pass, and returns what was written since the last call, from the last progress line on.</summary>
    public string After(double seconds)
    {
        Clock.Advance(TimeSpan.FromSeconds(seconds));
        var text = Take();
        return text[Math.Max(0, text.LastIndexOf('['))..];
    }

    public void Dispose()
    {
        Console.Dispose();
        _screen.Dispose();
    }
}
