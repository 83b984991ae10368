using Netcd.Platform.Unix;

namespace Netcd.Platform.MacOS;

/// <summary>The terminal on macOS, where c_lflag is the fourth 64-bit field of struct termios.</summary>
internal sealed class MacOSConsole() : UnixConsole(localFlagsWord: 6);
