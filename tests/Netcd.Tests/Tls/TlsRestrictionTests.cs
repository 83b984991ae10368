using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Configuration;
using Netcd.Host.Tls;
using Netcd.Rejoining;
using Netcd.TestKit.Certificates;
using Netcd.Tls;

namespace Netcd.Tests.Tls;

/// <summary>Settings that restrict TLS take effect as flag, variable and file key.</summary>
public sealed class TlsRestrictionTests : IDisposable
{
    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Theory]
    [InlineData("flag", "tls-min-version", "TLS1.2", true, true)]
    [InlineData("flag", "tls-min-version", "TLS1.3", false, true)]
    [InlineData("variable", "tls-min-version", "TLS1.3", false, true)]
    [InlineData("file", "tls-min-version", "TLS1.3", false, true)]
    [InlineData("flag", "tls-max-version", "TLS1.2", true, false)]
    [InlineData("variable", "tls-max-version", "TLS1.2", true, false)]
    [InlineData("file", "tls-max-version", "TLS1.2", true, false)]
    public async Task Versions_are_limited_for_serving_and_dialing(string source, string name, string value, bool has12, bool has13)
    {
        string[] certificate = ["--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile];
        var settings = Assert.IsType<CommandLine.RunServer>(source switch
        {
            "flag" => Read([.. certificate, $"--{name}={value}"]),
            "variable" => Read(certificate, ($"ETCD_{name.ToUpperInvariant().Replace('-', '_')}", value)),
            _ => Read(WriteFile($"{name}: {value}\n{ClientSection()}")),
        }).Settings;
        await using var host = await TlsHost.StartAsync(settings.ClientTls);

        Assert.Equal((has12, has13), (await ConnectsAsync(host, SslProtocols.Tls12), await ConnectsAsync(host, SslProtocols.Tls13)));
        var (clients, peers) = (Open(settings.ClientTls), Open(settings.PeerTls));
        Assert.All(
            [new PeerTls(peers, TimeProvider.System).Begin("a"), new RejoinTls(clients, peers, TimeProvider.System).Begin("a")],
            dial => Assert.Equal(
                (has12, has13),
                (dial.Options.Context.Protocols.HasFlag(SslProtocols.Tls12),
                    dial.Options.Context.Protocols.HasFlag(SslProtocols.Tls13))));
    }

    [Fact]
    public void An_unknown_version_stops_the_start() => Assert.Equal(
        ["invalid value \"TLS1.1\" for ETCD_TLS_MIN_VERSION: invalid value (give TLS1.2 or TLS1.3)"],
        Assert.IsType<CommandLine.Invalid>(Read([], ("ETCD_TLS_MIN_VERSION", "TLS1.1"))).Problems);

    [Theory]
    [InlineData("allowed-hostname: [other.example, '*', app.example]", null)]
    [InlineData("allowed-hostname: [a.example, b.example]", "it is not valid for a.example or b.example")]
    [InlineData("allowed-cn: [bob, alice]", null)]
    [InlineData("allowed-cn: 'bob, carol'", "it is alice, not bob or carol")]
    [InlineData("allowed-cn: ','", "it is alice, not  or ")]
    public async Task A_client_needs_one_of_the_allowed_names(string key, string? refusal)
    {
        var alice = _tls.Authority.Issue("alice", new CertificateSpec { CommonName = "alice", Hosts = ["app.example"] });
        var read = Read(WriteFile($"{ClientSection()}  trusted-ca-file: {_tls.Authority.File}\n  {key}\n"));
        await using var host = await TlsHost.StartAsync(Assert.IsType<CommandLine.RunServer>(read).Settings.ClientTls);

        if (refusal is null)
        {
            Assert.StartsWith("True alice", await host.GetAsync(alice, _tls.Authority), StringComparison.Ordinal);
        }
        else
        {
            Assert.EndsWith(refusal, await host.ExpectRejectionAsync(alice, _tls.Authority), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("ETCD_TLS_MIN_VERSION", "TLS1.3", "tls-min-version", "tls-min-version: TLS1.3")]
    [InlineData("ETCD_ENABLE_V2", "false", "enable-v2", "enable-v2: false")]
    [InlineData("ETCD_HOST_WHITELIST", "a", "host-whitelist", "host-whitelist: b")]
    [InlineData(
        "ETCD_CLIENT_CERT_AUTH", "1", "client-transport-security.client-cert-auth", "client-transport-security: {client-cert-auth: on}")]
    public void A_configuration_file_drops_no_restriction(string variable, string value, string key, string remedy)
    {
        var file = WriteFile("name: a");

        Assert.Equal(
            [$"{variable} restricts access, but would be ignored, since the settings come from {file[1]} "
                + $"(write {key} there, or remove it)"],
            Assert.IsType<CommandLine.Invalid>(Read(file, (variable, value))).Problems);
        Assert.IsType<CommandLine.RunServer>(Read(WriteFile(remedy), (variable, value)));
    }

    [Theory]
    [InlineData("*")]
    [InlineData("http://app.example")]
    public void A_configuration_file_may_drop_the_origins_since_the_default_allows_none(string origins) =>
        Assert.Empty(Assert.IsType<CommandLine.RunServer>(Read(WriteFile("name: a"), ("ETCD_CORS", origins))).Settings.AllowedOrigins);

    [Theory]
    [InlineData("ETCD_ROOT_PASSWORD_FILE", "password", true)]
    [InlineData("ETCD_BACKUP_URL", "/backup", true)]
    [InlineData("ETCD_AUDIT_LOG", "audit", true)]
    [InlineData("ETCD_CFG_CLIENT_CERT_AUTH", "true", true)]
    [InlineData("ETCD_CFG_PEER_TRUSTED_CA_FILE", "ca", true)]
    [InlineData("ETCD_CFG_CLIENT_CERT_AUTH", "yes", true)]
    [InlineData("ETCD_CFG_CLIENT_CERT_AUTH", "no", false)]
    [InlineData("ETCD_CFG_CLIENT_CERT_AUTH", "false", false)]
    [InlineData("ETCD_CFG_NAME", "b", false)]
    [InlineData("ETCD_BACKUP_KEY_FILE", "key", false)] // There is no backup.
    public void An_ignored_protection_is_left_to_stop_a_bootstrap(string variable, string value, bool isLost)
    {
        var run = Assert.IsType<CommandLine.RunServer>(Read(WriteFile("name: a"), (variable, value)));

        Assert.Equal(isLost ? [variable] : [], run.Settings.Member.LostProtections.Select(static lost => lost.Split(' ')[0]));
    }

    [Fact]
    public void A_member_with_data_does_not_start_if_its_backup_would_lose_its_key()
    {
        var read = CommandLine.Read(
            [.. WriteFile("backup-url: /backup"), "--backup-key-file=key"], new Dictionary<string, string>(), memberExists: _ => true);

        Assert.StartsWith(
            "--backup-key-file protects the data, but would be ignored", Assert.Single(Assert.IsType<CommandLine.Invalid>(read).Problems),
            StringComparison.Ordinal);
    }

    private static CommandLine Read(string[] arguments, params (string Name, string Value)[] variables) =>
        CommandLine.Read(arguments, variables.ToDictionary(), memberExists: _ => false);

    private static TlsFileReloader Open(TlsSettings settings) => new(settings, TimeProvider.System, NullLogger.Instance);

    private string ClientSection() => $"client-transport-security:\n  cert-file: {_tls.Good.CertFile}\n  key-file: {_tls.Good.KeyFile}\n";

    private string[] WriteFile(string text)
    {
        File.WriteAllText(_tls.Child("etcd.yml"), text);
        return ["--config-file", _tls.Child("etcd.yml")];
    }

    private async Task<bool> ConnectsAsync(TlsHost host, SslProtocols version)
    {
        using var client = new TcpClient("127.0.0.1", host.SecurePort);
        using var handler = TlsHost.HandlerOf(client: null, _tls.Authority);
        await using var tls = new SslStream(client.GetStream());
        (handler.SslOptions.TargetHost, handler.SslOptions.EnabledSslProtocols) = ("localhost", version);
        return await Record.ExceptionAsync(() => tls.AuthenticateAsClientAsync(handler.SslOptions, CancellationToken.None)) is null;
    }
}
