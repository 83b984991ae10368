using System.Runtime.Versioning;
using Netcd.EndToEnd.Tests.Lifecycle;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Tls;

/// <summary>If netcd lacks permission to read a file, startup fails with a line that names the flag and the file.</summary>
[UnsupportedOSPlatform("windows")] // Windows has no Unix file modes.
public sealed class UnreadableFileTests : IDisposable
{
    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Theory]
    [InlineData("--cert-file")]
    [InlineData("--key-file")]
    [InlineData("--trusted-ca-file")]
    [InlineData("--client-crl-file")]
    public async Task An_unreadable_file_is_reported(string flag)
    {
        var own = _tls.Authority.Issue("own");
        Dictionary<string, string> files = new()
        {
            ["--cert-file"] = own.CertFile,
            ["--key-file"] = own.KeyFile,
            ["--trusted-ca-file"] = _tls.Authority.File,
            ["--client-crl-file"] = _tls.Authority.Revoke(own),
        };
        File.SetUnixFileMode(files[flag], UnixFileMode.None);

        var result = await ChildProcess.RunAsync(
            Installed.Find("setpriv"),
            [.. WithoutPrivilege, TestServers.Netcd.Path, .. files.SelectMany(file => new[] { file.Key, file.Value })],
            new Dictionary<string, string>());

        FailedStart.AssertErrors(
            result, status: 1,
            $"E | etcdmain: error verifying flags, {flag}: open {files[flag]}: permission denied (let the user that netcd runs as read "
                + $"it). See 'netcd --help'.");
    }

    /// <summary>Drops the capabilities that let root read any file (capabilities(7)). Other users have none to drop.</summary>
    private static string[] WithoutPrivilege => Environment.IsPrivilegedProcess
        ? ["--inh-caps", "-all", "--bounding-set", "-dac_override,-dac_read_search", "--"]
        : ["--"];
}
