using System.Text;
using Netcd.Ctl.Output.Progress;
using Netcd.Platform;

namespace Netcd.Ctl.Output;

/// <summary>Standard input, output and error.</summary>
/// <remarks>Text is UTF-8 without a BOM and with Unix line endings, so that values pass through unchanged.</remarks>
internal sealed class Terminal : IDisposable
{
    private const int DefaultColumns = 80;

    private readonly TextWriter _output;
    private readonly TextWriter _errors;
    private readonly ProgressErasingWriter _erasingOutput;
    private readonly ProgressErasingWriter _erasingErrors;

    public Terminal(Stream input, TextWriter output, TextWriter errors)
    {
        (Input, _output, _errors) = (input, output, errors);
        Progress = new ProgressLine(this, errors);
        _erasingOutput = new ProgressErasingWriter(output, Progress) { NewLine = output.NewLine };
        _erasingErrors = new ProgressErasingWriter(errors, Progress) { NewLine = errors.NewLine };
    }

    /// <summary>Opens the standard streams of this process.</summary>
    public static Terminal OfProcess()
    {
        var system = SystemConsole.Current;
        system.ReserveClosedStreams();
        var isOutputTerminal = system.TryEnableEscapes(StandardOutputKind.Output);
        var isErrorTerminal = system.TryEnableEscapes(StandardOutputKind.Error);
        return new(
            new StdinStream(system.OpenInput()), WriterOf(StandardOutputKind.Output, isOutputTerminal),
            WriterOf(StandardOutputKind.Error, isErrorTerminal))
        {
            IsProcessConsole = true,
            IsErrorTerminal = isErrorTerminal,
            IsOutputFile = isErrorTerminal && !isOutputTerminal && system.IsOutputFile(),
            IsOutputTerminal = isOutputTerminal,
            UsesColor = isOutputTerminal && Environment.GetEnvironmentVariable("NO_COLOR") is null or "",
        };
    }

    public Stream Input { get; }

    /// <summary>Whether standard input was consumed as a value or file, and so cannot supply a password.</summary>
    public bool IsInputConsumed { get; set; }

    public TextWriter Output => SharesScreen ? _erasingOutput : _output;

    public TextWriter Errors => IsErrorTerminal ? _erasingErrors : _errors;

    public ProgressLine Progress { get; }

    /// <summary>The clock of <see cref="Progress"/>, and of the commands.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Whether standard input is a terminal, so that a question may be asked.</summary>
    public bool IsInputTerminal { get => field || (IsProcessConsole && !Console.IsInputRedirected); init; }

    /// <summary>Whether standard error is a terminal, so that progress may be shown.</summary>
    public bool IsErrorTerminal { get; init; }

    /// <summary>Whether standard output is a terminal, so that it may be redrawn.</summary>
    public bool IsOutputTerminal { get; init; }

    /// <summary>Whether the output may use colors: on a terminal, unless NO_COLOR is set (no-color.org).</summary>
    public bool UsesColor { get; init; }

    private bool IsProcessConsole { get; init; }

    private bool IsOutputFile { get; init; }

    /// <summary>Whether the output may appear where the progress is. That of a pipe may, as with <c>| tee log</c>.</summary>
    private bool SharesScreen => IsErrorTerminal && !IsOutputFile;

    public bool IsInBackground() => IsProcessConsole && SystemConsole.Current.IsInBackground();

    public int MeasureErrorColumns() => (IsProcessConsole ? SystemConsole.Current.MeasureErrorColumns() : null) ?? DefaultColumns;

    /// <summary>Returns the text in a color, if colors are enabled.</summary>
    public string Colorize(string text, TerminalColor color) =>
        UsesColor && color != TerminalColor.Plain ? $"\u001b[{(int)color}m{text}\u001b[0m" : text;

    /// <summary>Writes bytes that need not be UTF-8 to standard output, and flushes it.</summary>
    public void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        if (SharesScreen && bytes is [.., var last])
        {
            using var room = Progress.MakeRoom(_output, endsLine: last == '\n');
            Write(_output, bytes);
        }
        else
        {
            Write(_output, bytes);
        }
    }

    /// <summary>Writes a line to standard error at once, since the command may run for long after it.</summary>
    public void Note(string line)
    {
        Errors.WriteLine(line);
        Errors.Flush();
    }

    /// <summary>Reads a line from standard input, and nothing beyond it.</summary>
    public string ReadInputLine()
    {
        var line = ReadLine(Input);
        if (IsErrorTerminal && IsInputTerminal)
        {
            Progress.MakeRoom(_errors, endsLine: true).Dispose(); // The echo has ended the line of the prompt.
        }

        return line;
    }

    /// <summary>Prompts for a password without echoing it.</summary>
    public string PromptForPassword(string prompt)
    {
        using var keyboard = !Console.IsInputRedirected ? SystemConsole.Current.OpenInputWithoutEcho()
            : IsProcessConsole && IsInputConsumed ? SystemConsole.Current.OpenTerminalWithoutEcho()
            : null;

        // Keep the prompt out of a file or pipe that expects the command's output.
        var promptWriter = keyboard is null || IsOutputTerminal ? Output : Errors;
        promptWriter.Write(prompt);
        promptWriter.Flush();
        var password = ReadLine(keyboard?.Input ?? Input);
        promptWriter.WriteLine();
        promptWriter.Flush();
        return password;
    }

    public void Dispose()
    {
        Progress.Dispose();
        _erasingOutput.Dispose();
        _erasingErrors.Dispose();
        _output.Dispose();
        _errors.Dispose();
        Input.Dispose();
    }

    private static void Write(TextWriter output, ReadOnlySpan<byte> bytes)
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

    private static StreamWriter WriterOf(StandardOutputKind kind, bool isTerminal)
    {
        Stream stream = isTerminal ? new BidiEscapingStream(new StdioStream(kind)) : new StdioStream(kind);
        return new(stream, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { NewLine = "\n" };
    }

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
