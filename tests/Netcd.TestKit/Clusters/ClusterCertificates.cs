using System.Net.Security;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Clusters;

/// <summary>The folder that <c>netcdctl cert</c> makes: two CAs, and the certificates and settings of members and clients.</summary>
public sealed class ClusterCertificates(string netcdctl, string folder)
{
    public string Folder => folder;

    public string ClientAuthorityFile => $"{folder}/ca/client-ca.pem";

    public string SettingsOf(string member) => $"{folder}/members/{member}/netcd.yml";

    /// <summary>Returns the files of a client, which is the user of that name. They are issued at first use.</summary>
    public (string CertFile, string KeyFile) FilesOf(string client)
    {
        if (!Directory.Exists($"{folder}/clients/{client}"))
        {
            Run("add-client", client);
        }

        return ($"{folder}/clients/{client}/client.pem", $"{folder}/clients/{client}/client-key.pem");
    }

    /// <inheritdoc cref="FilesOf"/>
    public SslClientAuthenticationOptions TlsOf(string client) =>
        TestAuthority.ClientOptions(File.ReadAllText(ClientAuthorityFile), FilesOf(client));

    /// <summary>Runs <c>netcdctl cert</c> on the folder.</summary>
    public string Run(params string[] arguments) => ChildProcess.Succeed(netcdctl, ["cert", .. arguments, "--dir", folder]);

    /// <summary>Gives members their files, with <c>init</c> or <c>add-member</c>, and lets the test call netcds as root.</summary>
    internal void Issue(IReadOnlyList<ProcessMember> members, string initialCluster)
    {
        if (!File.Exists(SettingsOf(members[0].Name)))
        {
            var urls = members.Select(static member => $"{member.Name}=https://{member.Options.Address}:{member.Options.ClientPort}");
            string[] command = Directory.Exists(folder) ? ["add-member", members.Single().Name] : ["init"];
            Run([.. command, "--initial-cluster", initialCluster, "--client-urls", string.Join(',', urls)]);
        }

        foreach (var member in members)
        {
            // With users, etcd's JSON gateway refuses a certificate that has a common name. A server's has none.
            var own = $"{folder}/members/{member.Name}/server";
            var files = member.Program.IsEtcd ? ($"{own}.pem", $"{own}-key.pem") : FilesOf("root");
            var tls = TestAuthority.ClientOptions(File.ReadAllText(ClientAuthorityFile), files);
            member.Options = member.Options with { SettingsFile = SettingsOf(member.Name), ClientTls = tls };
        }
    }
}
