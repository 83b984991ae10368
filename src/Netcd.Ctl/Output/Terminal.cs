using System.Text;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Output;

/// <summary>Standard input, output and errors.</summary>
/// <remarks>Text is UTF-8 without a mark at its beginning, and lines end as on Unix: values come through whole.</remarks>
internal sealed class Terminal(Stream input, TextWriter output, TextWriter errors) : IDisposable
{
    /// <summary>Those of this process.</summary>
    public static Terminal OfProcess()
    {
        StandardStream.OpenMissing();
        var canMoveCursor = Environment.GetEnvironmentVariable("TERM") is not (null or "" or "dumb");
        return new(Console.OpenStandardInput(), WriterOf(descriptor: 1), WriterOf(descriptor: 2))
        {
            IsOfProcess = true,
            HasScreen = canMoveCursor && !Console.IsErrorRedirected,
            IsScreen = canMoveCursor && !Console.IsOutputRedirected,
            HasColours = canMoveCursor && !Console.IsOutputRedirected && Environment.GetEnvironmentVariable("NO_COLOR") is null or "",
        };
    }

    public Stream Input => input;

    /// <summary>Whether the input was a value or a file, and so has no password behind it.</summary>
    public bool IsInputRead { get; set; }

    public TextWriter Output => output;

    public TextWriter Errors => errors;

    /// <summary>Whether a person reads the errors on a screen, and so progress is welcome.</summary>
    public bool HasScreen { get; init; }

    /// <summary>Whether a person reads the output on a screen, and so it may be drawn anew.</summary>
    public bool IsScreen { get; init; }

    /// <summary>Whether the output may have colours: on a screen, unless NO_COLOR is set (no-color.org).</summary>
    public bool HasColours { get; init; }

    private bool IsOfProcess { get; init; }

    /// <summary>A text in a colour, where there are colours.</summary>
    public string Paint(string text, Ink ink) =>
        HasColours && ink != Ink.Plain ? $"\u001b[{(int)ink}m{text}\u001b[0m" : text;

    /// <summary>Asks for a password, and does not show what is typed.</summary>
    public string AskPassword(string question)
    {
        using var keyboard = !Console.IsInputRedirected ? SilentKeyboard.OfInput()
            : IsOfProcess && IsInputRead ? SilentKeyboard.OfProcess()
            : null;

        // Not into a file or a pipe that waits for the answer of the cluster.
        var screen = keyboard is null || IsScreen ? output : errors;
        screen.Write(question);
        screen.Flush();
        var password = ReadLine(keyboard?.Keys ?? input);
        screen.WriteLine();
        screen.Flush();
        return password;
    }

    public void Dispose()
    {
        output.Dispose();
        errors.Dispose();
        input.Dispose();
    }

    private static StreamWriter WriterOf(int descriptor) =>
        new(new StandardStream(descriptor), new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { NewLine = "\n" };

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
