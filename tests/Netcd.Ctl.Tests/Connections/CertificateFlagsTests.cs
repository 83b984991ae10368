using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Connections;

[Trait("Takes", "Long")]
public sealed class CertificateFlagsTests
{
    [Fact]
    public async Task A_CA_file_avoids_loading_the_system_trust_store()
    {
        using var directory = new TemporaryDirectory();
        using var certificates = new CertificateFolder();
        var options = new ServerOptions
        {
            DataDir = directory.Child("data"),
            SecureClientPort = FreePorts.Take(),
            Extra = ["--cert-file", certificates.Good.CertFile, "--key-file", certificates.Good.KeyFile],
        };
        using var server = await ServerProcess.StartAsync(ServerProgram.Netcd(typeof(CertificateFlagsTests).Assembly), options);

        // Reading this FIFO would block forever.
        var run = await NetcdctlProcess.ShellAsync(
            $"""
            mkdir {directory.Child("authorities")} && mkfifo {directory.Child("authorities")}/one.pem
            export SSL_CERT_DIR={directory.Child("authorities")}
            netcdctl {string.Join(' ', Netcdctl.TimeoutFlags)} --no-sync --endpoints {options.SecureClientUrl} --ca-file {certificates.Authority.File} set /key value
            """);

        Assert.Equal(new ChildProcess.ExitResult(0, "value\n", ""), run);
    }
}
