using Microsoft.Extensions.Logging;
using Netcd.Configuration;
using Netcd.Flags;
using Netcd.Logging;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.Tls;

namespace Netcd.Tests.Configuration;

/// <summary>The flags, variables and file keys of etcd 3.5 and 3.6.</summary>
public sealed class NewerEtcdFlagTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("--v2-deprecation=write-only --enable-v2", "--enable-v2 and --v2-deprecation=write-only are mutually exclusive")]
    [InlineData("--peer-client-cert-file=a", "(give both --peer-client-cert-file and --peer-client-key-file)")]
    [InlineData("--auto-tls --self-signed-cert-validity=0", "--self-signed-cert-validity is invalid")]
    [InlineData("--enable-log-rotation --log-rotation-config-json={", "improperly formatted log rotation config")]
    [InlineData("--enable-log-rotation --log-rotation-config-json={\"maxsize\":true}", "invalid log rotation config")]
    [InlineData("--enable-log-rotation --log-rotation-config-json={\"maxage\":-1}", "invalid log rotation config")]
    [InlineData("--discovery-token=t", "both --discovery-endpoints and --discovery-token must be set")]
    [InlineData("--discovery-token=t --discovery-endpoints=a:1,ftp://b", "--discovery-endpoints: \"ftp://b\" is not an endpoint")]
    [InlineData("--discovery-token=t --discovery-endpoints=a:1 --discovery=http://a/b", "(remove --discovery or --discovery-endpoints)")]
    [InlineData("--listen-metrics-urls=https://127.0.0.1:1", "(--cert-file, --key-file) must be provided for metrics secure url")]
    public void A_harmful_setting_is_refused_with_a_remedy(string arguments, string problem) =>
        Assert.Contains(problem, Assert.Single(Assert.IsType<CommandLine.Invalid>(Read(arguments)).Problems), StringComparison.Ordinal);

    [Theory]
    [InlineData("--max-request-bytes=1073741824", "--max-request-bytes is lowered to 66060288")]
    [InlineData("--memory-mlock", "flag \"--memory-mlock\" has no effect")]
    [InlineData("--feature-gates=TxnModeWriteWithSharedBuffer=false", "flag \"--feature-gates=TxnModeWriteWithSharedBuffer\" has no")]
    [InlineData("--enable-log-rotation --log-outputs=stderr,/dev/stdout", "--log-outputs names no file to rotate")]
    [InlineData("--log-rotation-config-json={}", "has no effect without --enable-log-rotation")]
    [InlineData("--enable-log-rotation --log-outputs=a --log-rotation-config-json={\"size\":1}", "unknown key size")]
    [InlineData("--discovery-user=a", "--discovery-user has no effect without --discovery-endpoints")]
    [InlineData("--enable-v3=false --listen-client-http-urls=http://127.0.0.1:1", "does not take HTTP away")]
    public void A_setting_that_does_not_act_is_a_warning(string arguments, string warning) =>
        Assert.Contains(warning, Assert.Single(Warnings(Read(arguments))), StringComparison.Ordinal);

    [Theory]
    [InlineData("", "Capnslog")]
    [InlineData("--logger=zap --log-level=WARN", "Json")]
    [InlineData("--log-format=json", "Json")]
    [InlineData("--logger=zap --log-format=console", "Console")]
    public void The_log_format_implies_the_structured_log(string arguments, string format) =>
        Assert.Equal(Enum.Parse<LogFormat>(format), SettingsOf(arguments).LogFormat);

    [Theory]
    [InlineData("--snapshot-catchup-entries=7", 7)]
    [InlineData("--experimental-snapshot-catchup-entries=8", 8)]
    [InlineData("--snapshot-catchup-entries=0", 5000)]
    public void The_catch_up_entries_reach_the_member(string arguments, ulong entries) =>
        Assert.Equal(entries, MemberOptionsFactory.Create(SettingsOf(arguments)).SnapshotCatchUpEntries);

    [Theory]
    [InlineData("a:1", "", "http://a:1/")]
    [InlineData("a:1", "--discovery-insecure-transport=false", "https://a:1/")]
    [InlineData("a:1", "--discovery-insecure-skip-tls-verify", "https://a:1/")]
    [InlineData("http://a:1", "--discovery-insecure-transport=false", "http://a:1/")]
    public void A_discovery_endpoint_without_a_scheme_follows_the_tls_flags(string endpoint, string flag, string url) => Assert.Equal(
        [new Uri(url)],
        SettingsOf($"--discovery-token=t --discovery-endpoints={endpoint} {flag}").Discovery.V3!
            .LoadClientOptions(TimeProvider.System).Endpoints);

    [Fact]
    public void The_discovery_password_is_never_shown()
    {
        var variables = new Dictionary<string, string> { ["ETCD_DISCOVERY_PASSWORD"] = "hunter2" };

        var shown = Assert.IsType<CommandLine.ShowSettings>(CommandLine.Read(["config"], variables, memberExists: _ => false));

        Assert.DoesNotContain("hunter2", shown.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", string.Concat(((CommandLine.RunServer)shown.Outcome).Notes), StringComparison.Ordinal);
        Assert.Equal(
            ["--discovery-password", "***", "-discovery-password=***", "--name", "a"],
            new FlagSet(EtcdFlags.All).MaskSecrets(["--discovery-password", "x", "-discovery-password=y", "--name", "a"]));
    }

    [Fact]
    public void The_nested_keys_of_a_36_file_act()
    {
        using var certificates = new CertificateFolder();
        var file = _folder.Child("etcd.yml");
        File.WriteAllText(file, $"""
            experimental-snapshot-catch-up-entries: 9
            experimental-peer-skip-client-san-verification: true
            max-request-bytes: 1e+07
            v2-deprecation: write-only
            socket-options:
              reuse-port: true
            peer-transport-security:
              client-cert-file: {certificates.Good.CertFile}
              client-key-file: {certificates.Good.KeyFile}
            discovery-config:
              token: blue
              client:
                endpoints: [a:1, b:2]
                request-timeout: 3000000000
                secure:
                  cacert: {certificates.Authority.File}
                auth:
                  username: finder
                  password: secret
            """);

        var run = Assert.IsType<CommandLine.RunServer>(Read($"--config-file={file}"));

        var (settings, client) = (run.Settings, run.Settings.Discovery.V3!.LoadClientOptions(TimeProvider.System));
        Assert.Contains("has no effect", Assert.Single(Warnings(run)), StringComparison.Ordinal);
        Assert.Equal(
            (9UL, false, false),
            (settings.Member.SnapshotCatchUpEntries, settings.PeerTls.VerifiesPeerAddress, settings.ServesV2));
        Assert.Equal(10_000_000, settings.V3!.Options.RequestBytesMax);
        Assert.Equal(certificates.Good.CertFile, settings.PeerTls.ClientCertFile);
        Assert.Equal([new Uri("https://a:1"), new Uri("https://b:2")], client.Endpoints);
        Assert.Equal(("blue", "finder", "secret"), (settings.Discovery.V3?.Token, client.UserName, client.Password));
        Assert.Equal(TimeSpan.FromSeconds(3), client.RequestTimeout);
    }

    [Fact]
    public void A_self_signed_certificate_has_the_given_validity()
    {
        var tls = SettingsOf($"--auto-tls --self-signed-cert-validity=10 --data-dir={_folder.Path}").ClientTls;
        var now = new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

        AutoCertificate.Ensure(tls, SettingsOf("").ClientUrls, now);

        Assert.Equal(now.AddDays(3650), Assert.Single(TlsLoader.Load(tls, now).Material.Expiries).Expiry);
    }

    private static IEnumerable<string> Warnings(CommandLine line) =>
        Assert.IsType<CommandLine.RunServer>(line).Notes.Where(note => note.Level == LogLevel.Warning).Select(note => note.Text);

    private static NetcdSettings SettingsOf(string arguments) => Assert.IsType<CommandLine.RunServer>(Read(arguments)).Settings;

    private static CommandLine Read(string arguments) => CommandLine.Read(
        arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries), new Dictionary<string, string>(), memberExists: _ => false);
}
