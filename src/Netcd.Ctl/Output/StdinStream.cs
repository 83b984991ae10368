using Netcd.Platform;

namespace Netcd.Ctl.Output;

/// <summary>Standard input. It ends the command if it cannot be read, as with <c>put key &lt;directory</c>.</summary>
internal sealed class StdinStream(Stream raw) : ReadOnlyStream
{
    public override int Read(Span<byte> buffer)
    {
        try
        {
            return raw.Read(buffer);
        }
        catch (IOException failure)
        {
            throw new CommandException(ExitCode.BadArguments, $"The input can't be read: {failure.Message}");
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            raw.Dispose();
        }

        base.Dispose(disposing);
    }
}
