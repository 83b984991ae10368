using System.Text;
using Netcd.Platform;

namespace Netcd.Ctl.Output;

/// <summary>Standard output or standard error. Exits the process on a broken pipe, as Unix tools do: <c>ls / | head -1</c>.</summary>
/// <remarks>The streams of <see cref="Console"/> hide a broken pipe, so a watch would keep running without a reader.</remarks>
internal sealed class StdioStream(StandardOutputKind kind) : WriteOnlyStream
{
    private const int BrokenPipeExitCode = 128 + 13;

    private readonly Stream _raw = SystemConsole.Current.OpenOutput(kind);

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        try
        {
            _raw.Write(buffer);
        }
        catch (SystemCallException failure) when (failure.Errno == Errno.BrokenPipe)
        {
            Environment.Exit(BrokenPipeExitCode);
        }
        catch (SystemCallException failure) when (kind == StandardOutputKind.Error || failure.Errno == Errno.BadDescriptor)
        {
            // Discard the output.
        }
        catch (SystemCallException failure)
        {
            using var errors = new StdioStream(StandardOutputKind.Error);
            errors.Write(Encoding.UTF8.GetBytes($"The output can't be written: {failure.Message}\n"));
            Environment.Exit(ExitCode.BadArguments);
        }
    }
}
