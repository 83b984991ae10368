using System.Text;
using Netcd.Ctl.CommandLine;
using Netcd.Platform;

namespace Netcd.Ctl.Output;

/// <summary>Standard input, output and error.</summary>
/// <remarks>Text is UTF-8 without a BOM and with Unix line endings, so that values pass through unchanged.</remarks>
internal sealed class Terminal(Stream input, TextWriter output, TextWriter errors) : IDisposable
{
    /// <summary>Opens the standard streams of this process.</summary>
    public static Terminal OfProcess()
    {
        var system = SystemConsole.Current;
        system.ReserveClosedStreams();
        var isOutputTerminal = system.TryEnableEscapes(StandardOutputKind.Output);
        return new(system.OpenInput(), WriterOf(StandardOutputKind.Output), WriterOf(StandardOutputKind.Error))
        {
            IsProcessConsole = true,
            IsErrorTerminal = system.TryEnableEscapes(StandardOutputKind.Error),
            IsOutputTerminal = isOutputTerminal,
            UsesColor = isOutputTerminal && Environment.GetEnvironmentVariable("NO_COLOR") is null or "",
        };
    }

    public Stream Input => input;

    /// <summary>Whether standard input was consumed as a value or file, and so cannot supply a password.</summary>
    public bool IsInputConsumed { get; set; }

    public TextWriter Output => output;

    public TextWriter Errors => errors;

    /// <summary>Whether standard input is a terminal, so that a question may be asked.</summary>
    public bool IsInputTerminal { get => field || (IsProcessConsole && !Console.IsInputRedirected); init; }

    /// <summary>Whether standard error is a terminal, so that progress may be shown.</summary>
    public bool IsErrorTerminal { get; init; }

    /// <summary>Whether standard output is a terminal, so that it may be redrawn.</summary>
    public bool IsOutputTerminal { get; init; }

    /// <summary>Whether the output may use colors: on a terminal, unless NO_COLOR is set (no-color.org).</summary>
    public bool UsesColor { get; init; }

    private bool IsProcessConsole { get; init; }

    /// <summary>Returns the text in a color, if colors are enabled.</summary>
    public string Colorize(string text, TerminalColor color) =>
        UsesColor && color != TerminalColor.Plain ? $"\u001b[{(int)color}m{text}\u001b[0m" : text;

    /// <summary>Writes bytes that need not be UTF-8 to standard output, and flushes it.</summary>
    public void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        output.Flush();
        if (output is StreamWriter writer)
        {
            writer.BaseStream.Write(bytes);
        }
        else
        {
            output.Write(ArgumentBytes.Decode(bytes));
        }
    }

    /// <summary>Reads a line from standard input, and nothing beyond it.</summary>
    public string ReadInputLine() => ReadLine(input);

    /// <summary>Prompts for a password without echoing it.</summary>
    public string PromptForPassword(string prompt)
    {
        using var keyboard = !Console.IsInputRedirected ? SystemConsole.Current.OpenInputWithoutEcho()
            : IsProcessConsole && IsInputConsumed ? SystemConsole.Current.OpenTerminalWithoutEcho()
            : null;

        // Keep the prompt out of a file or pipe that expects the command's output.
        var promptWriter = keyboard is null || IsOutputTerminal ? output : errors;
        promptWriter.Write(prompt);
        promptWriter.Flush();
        var password = ReadLine(keyboard?.Input ?? input);
        promptWriter.WriteLine();
        promptWriter.Flush();
        return password;
    }

    public void Dispose()
    {
        output.Dispose();
        errors.Dispose();
        input.Dispose();
    }

    private static StreamWriter WriterOf(StandardOutputKind kind) =>
        new(new StdioStream(kind), new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { NewLine = "\n" };

    private static string ReadLine(Stream input)
    {
        var line = new List<byte>();
        while (input.ReadByte() is var next and not (-1 or '\n'))
        {
            line.Add((byte)next);
        }

        return ArgumentBytes.Decode([.. line]).TrimEnd('\r'); // Keeps invalid bytes, so that the caller can refuse them.
    }
}
