using System.Text;
using Netcd.Platform;

namespace Netcd.Logging;

/// <summary>
/// Raw stdout or stderr. The streams of <see cref="System.Console"/> first send initialization codes to a terminal, which end up in
/// every log captured from one.
/// </summary>
internal static class RawStandardStream
{
    private const int BrokenPipeExitCode = 141; // What a shell reports for a program killed by SIGPIPE.

    public static Stream Output() => SystemConsole.Current.OpenOutput(StandardOutputKind.Output);

    public static Stream Error() => SystemConsole.Current.OpenOutput(StandardOutputKind.Error);

    /// <summary>Creates an auto-flushing UTF-8 writer for the stream.</summary>
    public static StreamWriter CreateWriter(Stream stream) => new(stream) { AutoFlush = true, NewLine = "\n" };

    /// <summary>Writes text to stdout and returns the exit code. Reports a failure other than a broken pipe on stderr.</summary>
    public static async Task<int> PrintAsync(string text)
    {
        await using var stdout = Output();
        try
        {
            await stdout.WriteAsync(Encoding.UTF8.GetBytes(text));
            return 0;
        }
        catch (SystemCallException failure) when (failure.Errno == Errno.BrokenPipe)
        {
            return BrokenPipeExitCode; // For example "| head", which has read enough.
        }
        catch (IOException failure)
        {
            await using var stderr = CreateWriter(Error());
            await stderr.WriteAsync($"The output can't be written: {failure.Message}\n");
            return 1;
        }
    }
}
