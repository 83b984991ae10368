using System.Diagnostics;
using System.Globalization;
using System.Runtime.Versioning;
using Netcd.Platform.Unix;

namespace Netcd.Platform.MacOS;

/// <summary>This process on macOS.</summary>
[SupportedOSPlatform("macos")]
internal sealed class MacOSProcess() : UnixProcess(openFilesResource: 8, "/dev/fd")
{
    public override string SystemName => "darwin";

    public override IReadOnlyList<ProcessEntry> ListProcesses()
    {
        var ps = Process.RunAndCaptureText("/bin/ps", ["-A", "-o", "stat=", "-o", "pid=", "-o", "ppid=", "-o", "pgid=", "-o", "lstart="]);
        return
        [
            .. from line in ps.StandardOutput.Split('\n', StringSplitOptions.RemoveEmptyEntries)
               let fields = line.Split(' ', count: 5, StringSplitOptions.RemoveEmptyEntries)
               where !fields[0].StartsWith('Z')
               select new ProcessEntry(Parse(fields[1]), Parse(fields[2]), Parse(fields[3]), fields[4]),
        ];

        static int Parse(string number) => int.Parse(number, CultureInfo.InvariantCulture);
    }
}
