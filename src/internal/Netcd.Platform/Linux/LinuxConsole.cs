using Netcd.Platform.Unix;

namespace Netcd.Platform.Linux;

/// <summary>The terminal on Linux, where c_lflag is the fourth 32-bit field of struct termios.</summary>
internal sealed class LinuxConsole() : UnixConsole(localFlagsWord: 3);
