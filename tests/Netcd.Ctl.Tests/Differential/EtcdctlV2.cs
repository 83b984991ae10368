using System.Diagnostics;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Differential;

/// <summary>Runs Debian's etcdctl with the v2 API.</summary>
internal static class EtcdctlV2
{
    public static async Task<CtlResult> RunAsync(IEnumerable<string> arguments, string input)
    {
        var start = new ProcessStartInfo(Installed.Find("etcdctl"), [.. Netcdctl.TimeoutFlags, .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        start.Environment["ETCDCTL_API"] = "2";
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        return new CtlResult(process.ExitCode, await output, await errors);
    }
}
