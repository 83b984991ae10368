using System.Runtime.Versioning;
using Netcd.Platform.Unix;

namespace Netcd.Platform.MacOS;

/// <summary>This process on macOS.</summary>
[SupportedOSPlatform("macos")]
internal sealed class MacOSProcess() : UnixProcess(openFilesResource: 8, "/dev/fd")
{
    public override string SystemName => "darwin";
}
