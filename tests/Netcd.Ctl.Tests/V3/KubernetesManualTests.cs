using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.V3;

/// <summary>Runs the commands of Kubernetes' pages on operating etcd, through links as in the image.</summary>
[Trait("Tier", "Integration")]
public sealed class KubernetesManualTests
{
    [Fact]
    public async Task A_member_is_listed_read_saved_and_restored()
    {
        using var folder = new CertificateFolder();
        var (good, netcd) = (folder.Good, ServerProgram.Netcd(typeof(KubernetesManualTests).Assembly));
        var options = new ServerOptions
        {
            DataDir = folder.Child("data"),
            SecureClientPort = FreePorts.Take(),
            Extra =
            [
                "--cert-file", good.CertFile, "--key-file", good.KeyFile, "--client-cert-auth", "--trusted-ca-file", folder.Authority.File,
            ],
        };
        using var member = await ServerProcess.StartAsync(netcd, options);

        var result = await NetcdctlProcess.ShellAsync(
            """
            set -e
            cd "$1"; mkdir bin; ln -s "$2" bin/etcdctl; ln -s "$2" bin/etcdutl; PATH=$PWD/bin:$PATH
            export ETCDCTL_DIAL_TIMEOUT=30s ETCDCTL_COMMAND_TIMEOUT=30s
            etcdctl --cert "$4" --key "$5" --cacert "$6" --endpoints "https://[127.0.0.1]:$3" put /registry/secrets/default/secret1 x
            etcdctl --endpoints "127.0.0.1:$3" --cert="$4" --key="$5" --cacert="$6" member list | cut -d, -f2,3
            ETCDCTL_API=3 etcdctl --endpoints="https://127.0.0.1:$3" --cacert="$6" --cert="$4" --key="$5" snapshot save snapshot.db
            stat -c %a snapshot.db
            etcdutl --write-out=table snapshot status snapshot.db | grep -c 'TOTAL KEYS'
            etcdutl --data-dir restored snapshot restore snapshot.db
            etcdctl --data-dir also snapshot restore snapshot.db
            """,
            folder.Path, NetcdctlProcess.Program, $"{options.SecureClientPort}", good.CertFile, good.KeyFile, folder.Authority.File);

        Assert.True(result.Status == 0, result.Errors);
        Assert.Equal("OK\n started, n1\nSnapshot saved at snapshot.db\n600\n1\n", result.Output);
        using var restored = await ServerProcess.StartAsync(netcd, new() { Name = "default", DataDir = folder.Child("restored") });
        var read = await Netcdctl.RunAtAsync(restored.Options.ClientUrl, "get", "/registry/", "--prefix");
        Assert.Equal("/registry/secrets/default/secret1\nx\n", read.Output);
    }
}
