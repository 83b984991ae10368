using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>The ways to make a member's data directory from the copies of another.</summary>
internal static class RestoreMethods
{
    public static async Task RestoreAsync(string method, ServerOptions options, string data, string backup, string snapshot)
    {
        string[] cluster = ["--initial-cluster", $"n1={options.PeerUrl}"];
        switch (method)
        {
            case "kill -9" or "--force-new-cluster" or "netcdctl backup":
                ChildProcess.Succeed(Installed.Find("cp"), "-a", method == "netcdctl backup" ? backup : data, options.DataDir);
                break;
            case "etcdctl snapshot restore":
                await EtcdctlV3.RunAsync(
                    options, ["snapshot", "restore", snapshot, "--name", "n1", "--data-dir", options.DataDir,
                        "--initial-advertise-peer-urls", options.PeerUrl, .. cluster]);
                break;
            default:
                string[] source = method.EndsWith("snapshot", StringComparison.Ordinal) ? ["--snapshot", snapshot] : ["--data-dir", data];
                var restored = await Netcdctl.RunAsync(
                    ["restore", .. source, .. cluster, "--bump-revision=0", "--output-dir", Path.GetDirectoryName(options.DataDir)!],
                    input: "");
                Assert.True(restored.ExitCode == 0, restored.ToString());
                break;
        }
    }
}
