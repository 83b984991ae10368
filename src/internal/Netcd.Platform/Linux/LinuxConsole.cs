using Netcd.Platform.Unix;

namespace Netcd.Platform.Linux;

/// <summary>The terminal on Linux, where c_lflag is the fourth 32-bit field of struct termios.</summary>
internal sealed class LinuxConsole() : UnixConsole(localFlagsWord: 3)
{
    private const int GetWindowSize = 0x5413;

    /// <remarks><see cref="Console.WindowWidth"/> asks standard output, and sends initialization codes to it.</remarks>
    public override int? MeasureErrorColumns()
    {
        var size = new ushort[4]; // Rows, columns, and both in pixels.
        return LinuxCalls.Ioctl((int)StandardOutputKind.Error, GetWindowSize, size) == 0 && size[1] > 0 ? size[1] : null;
    }
}
