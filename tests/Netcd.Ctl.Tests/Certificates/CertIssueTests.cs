using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;

namespace Netcd.Ctl.Tests.Certificates;

[SupportedOSPlatform("linux")]
public sealed class CertIssueTests : IDisposable
{
    private const string Cluster = "n1=https://10.0.0.1:2380,n2=https://10.0.0.2:2380";

    private readonly CertWorkspace _certs = new();

    public void Dispose() => _certs.Dispose();

    [Fact]
    public async Task All_files_are_private_and_the_output_says_where_each_goes()
    {
        var init = await _certs.RunAsync("init", "--initial-cluster", Cluster);
        var client = await _certs.RunAsync("add-client", "alice");

        Assert.All(Directory.GetFileSystemEntries(_certs.Parent, "*", SearchOption.AllDirectories), entry => Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | (Directory.Exists(entry) ? UnixFileMode.UserExecute : UnixFileMode.None),
            File.GetUnixFileMode(entry)));
        Assert.All(_certs.ReadAll().Keys, file => Assert.Contains(Path.GetFileName(file), init.Output + client.Output));
        Assert.Contains("ca: keep it safe, and off all members", init.Output);
        Assert.Contains("members/n2: copy it to 10.0.0.2 alone, as /etc/netcd/n2,", init.Output);
        Assert.DoesNotContain(_certs.ReadAll().Keys, file => file.EndsWith("ca-key.pem") && !file.StartsWith("ca/"));
    }

    [Fact]
    public async Task A_client_is_its_user_and_can_be_neither_a_peer_nor_a_server()
    {
        await _certs.RunAsync("init", "--initial-cluster", "root=https://10.0.0.1:2380");
        await _certs.RunAsync("add-client", "system:app, O=x");
        var root = await _certs.RunAsync("add-client", "root");

        const string Folder = "clients/system%3Aapp%2C%20O%3Dx";
        var client = _certs.Certificate($"{Folder}/client.pem");
        Assert.Equal("system:app, O=x", client.GetNameInfo(X509NameType.SimpleName, forIssuer: false));
        Assert.Equal(
            "1.3.6.1.5.5.7.3.2", Assert.Single(client.Extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages
                .Cast<System.Security.Cryptography.Oid>()).Value);
        Assert.True(_certs.IsTrusted($"{Folder}/client.pem", "members/root/client-ca.pem"));
        Assert.False(_certs.IsTrusted($"{Folder}/client.pem", "members/root/peer-ca.pem"));
        Assert.Equal("OU=root", _certs.Certificate("members/root/server.pem").Subject); // A common name would be the user root.
        Assert.Contains("this certificate is root", root.Errors);
    }

    [Theory]
    [InlineData("https://10.0.0.1:2380", "localhost 10.0.0.1 127.0.0.1 ::1", "https://10.0.0.1:2379", "https://10.0.0.1:2379")]
    [InlineData("HTTP://A.Example.:7001", "a.example localhost 127.0.0.1 ::1", "https://0.0.0.0:7000", "https://A.Example.:7000")]
    [InlineData("https://[FD00:0::1]:2380", "localhost fd00::1 127.0.0.1 ::1", "https://[fd00::1]:2379", "https://[FD00:0::1]:2379")]
    [InlineData("https://Bücher:2380", "xn--bcher-kva localhost 127.0.0.1 ::1", "https://0.0.0.0:2379", "https://xn--bcher-kva:2379")]
    [InlineData("https://a_1:2380\r", "a_1 localhost 127.0.0.1 ::1", "https://0.0.0.0:2379", "https://a_1:2379")]
    [InlineData(
        "https://a:2380, n1=https://10.0.0.1:2380", "a localhost 10.0.0.1 127.0.0.1 ::1", "https://0.0.0.0:2379",
        "https://a:2379,https://10.0.0.1:2379")]
    public async Task A_peer_URL_gives_the_names_and_the_client_URL(string urls, string hosts, string listen, string advertised)
    {
        await _certs.RunAsync("init", "--initial-cluster", $"n1={urls}");

        Assert.Equal(hosts, _certs.HostsOf("members/n1/peer.pem"));
        Assert.Equal(hosts, _certs.HostsOf("members/n1/server.pem"));
        Assert.Contains($"listen-client-urls: '{listen}'\nadvertise-client-urls: '{advertised}'\n", _certs.Read("members/n1/netcd.yml"));
    }

    [Fact]
    public async Task Further_names_go_to_all_members_or_to_one()
    {
        await _certs.RunAsync(
            "init", "--initial-cluster", $"'{Cluster}'", "--hosts", "https://LB.example:443/,n2=*.two.example,localhost",
            "--hosts", "n1=[fe80::1%eth0]:2379", "--peer-hosts", "n1=192.0.2.1", "--client-urls", "n2=https://10.1.0.2:4001",
            "--install-root", @"C:\netcd\");

        Assert.Equal("lb.example localhost 10.0.0.1 fe80::1 127.0.0.1 ::1", _certs.HostsOf("members/n1/server.pem"));
        Assert.Equal("lb.example *.two.example localhost 10.1.0.2 127.0.0.1 ::1", _certs.HostsOf("members/n2/server.pem"));
        Assert.Equal("localhost 10.0.0.1 192.0.2.1 127.0.0.1 ::1", _certs.HostsOf("members/n1/peer.pem"));
        Assert.Contains("listen-client-urls: 'https://10.1.0.2:4001,https://127.0.0.1:4001'", _certs.Read("members/n2/netcd.yml"));
        Assert.Contains(@"key-file: 'C:\netcd\n2\peer-key.pem'", _certs.Read("members/n2/netcd.yml"));
    }

    [Theory]
    [InlineData("..", "%2E%2E")]
    [InlineData("../x", "%2E.%2Fx")]
    [InlineData("nul.1", "%6Eul.1")]
    [InlineData("-rf", "%2Drf")]
    [InlineData("node-1.example.com", "node-1.example.com")]
    public async Task A_name_becomes_a_safe_folder(string name, string folder)
    {
        await _certs.RunAsync("init", $"--initial-cluster={name}=https://10.0.0.1:2380");

        Assert.Contains($"\nname: '{name}'\n", _certs.Read($"members/{folder}/netcd.yml"));
        Assert.Contains($"renewed for member {name}\n", (await _certs.RunAsync("renew")).Output);
    }

    [Theory]
    [InlineData("must give each member as name=URL", "")]
    [InlineData("must give each member as name=URL", "https://a:2380")]
    [InlineData("is not a URL such as", "n1=10.0.0.1:2380")]
    [InlineData("is not a URL such as", "n1=unixs://a:2380")]
    [InlineData("does not have the form \"host:port\"", "n1=https://a")]
    [InlineData("needs a port", "n1=https://a:70000")]
    [InlineData("write an IPv6 address as", "n1=https://fd00::1:2380")]
    [InlineData("separate them with commas", "n1=https://a:2380 n2=https://b:2380")]
    [InlineData("has a zone", "n1=https://[fe80::1%25eth0]:2380")]
    [InlineData("nobody can connect", "n1=https://0.0.0.0:2380")]
    [InlineData("no valid host name", "n1=https://010.0.0.1:2380")]
    [InlineData("no valid host name", "n1=https://a..b:2380")]
    [InlineData("no valid host name", "n1=https://user@a:2380")]
    [InlineData("has a wildcard", "n1=https://*.a:2380")]
    [InlineData("is there twice", "n1=https://a:2380,n2=http://A.:2380")]
    [InlineData("differ only in case", "n1=https://a:2380,N1=https://b:2380")]
    [InlineData("is no name", "n\n1=https://a:2380")]
    [InlineData("Give each member its own", "n1=https://localhost:2380,n2=https://127.0.0.1:2381")]
    [InlineData("--hosts names n3", Cluster, "--hosts", "n3=a")]
    [InlineData("must be an absolute", Cluster, "--install-root", "etc")]
    [InlineData("--days is 0", Cluster, "--days", "0")]
    [InlineData("--ca-days is 99999999", Cluster, "--ca-days", "99999999")]
    public Task Bad_input_is_refused_with_its_cause(string reason, string cluster, params string[] flags) =>
        _certs.AssertRefusedAsync(reason, ["init", "--initial-cluster", cluster, .. flags]);

    [Fact]
    public async Task The_line_that_member_add_prints_can_be_pasted_whole()
    {
        await _certs.RunAsync("init", "--initial-cluster", "n1=https://a:2380");
        await _certs.RunAsync("add-member", "n2", "--initial-cluster", "ETCD_INITIAL_CLUSTER=\"n1=https://a:2380,n2=https://b:2380\"\r");

        Assert.Contains(
            "initial-cluster: 'n1=https://a:2380,n2=https://b:2380'", _certs.Read("members/n2/netcd.yml"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_member_is_told_the_settings_that_its_file_lacks()
    {
        await _certs.RunAsync("init", "--initial-cluster", "n1=https://a:2380");
        var second = await _certs.RunAsync("add-member", "n2", "--initial-cluster", "n1=https://a:2380,n2=https://b:2380");
        await File.AppendAllTextAsync(
            _certs.PathOf("members/n1/netcd.yml"), "  crl-file: c\r\n# debug: true\nbackup-url: s3://b\nforce-new-cluster: true\n");

        var third = await _certs.RunAsync("add-member", "n3", "--initial-cluster", "n1=https://a:2380,n3=https://c:2380");

        Assert.DoesNotContain("lacks", second.Errors, StringComparison.Ordinal);
        Assert.Contains("members have: peer-transport-security.crl-file, backup-url. Copy", third.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_tilde_that_no_shell_has_replaced_is_no_directory()
    {
        var result = await Netcdctl.RunAsync("netcdctl", ["cert", "renew", "--dir=~/certs"], input: "");

        Assert.Contains("begins with ~", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nothing_is_overwritten()
    {
        await _certs.AssertRefusedAsync("there are no CAs", "add-client", "alice");
        Directory.CreateDirectory(_certs.PathOf(".part/0")); // As a killed command leaves it.
        await File.WriteAllTextAsync(_certs.PathOf("notes"), "mine");
        await _certs.RunAsync("init", "--initial-cluster", Cluster);
        await _certs.RunAsync("add-client", "alice");

        await _certs.AssertRefusedAsync("ca exists", "init", "--initial-cluster", Cluster);
        await _certs.AssertRefusedAsync("n2 exists", "add-member", "n2", "--initial-cluster", Cluster);
        await _certs.AssertRefusedAsync("must list n3", "add-member", "n3", "--initial-cluster", Cluster);
        await _certs.AssertRefusedAsync("alice exists", "add-client", "Alice");
        Assert.Equal("mine", _certs.Read("notes"));
        Assert.False(Path.Exists(_certs.PathOf(".part")));
    }

    [Fact]
    public async Task A_certificate_starts_a_day_early_and_ends_with_its_CA_at_the_latest()
    {
        var result = await _certs.RunAsync("init", "--initial-cluster", Cluster, "--ca-days", "10", "--output", "json");

        var certificate = _certs.Certificate("members/n1/peer.pem");
        Assert.True(certificate.NotBefore <= DateTime.Now.AddHours(-22));
        Assert.Equal(_certs.Certificate("ca/peer-ca.pem").NotAfter, certificate.NotAfter);
        Assert.Contains("A CA expires on", result.Errors);
        Assert.Equal(
            ["", "n1", "n2"], result.Output.TrimEnd().Split('\n').Select(line => JsonElement.Parse(line).GetProperty("name").GetString()));
    }
}
