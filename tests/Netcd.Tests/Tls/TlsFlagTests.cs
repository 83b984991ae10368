using Netcd.Configuration;

namespace Netcd.Tests.Tls;

/// <summary>Tests the errors for conflicting TLS flags. They use etcd's text where etcd has one.</summary>
public sealed class TlsFlagTests
{
    [Theory]
    [InlineData(
        "--listen-client-urls https://127.0.0.1:1",
        "TLS key/cert (--cert-file, --key-file) must be provided for client url https://127.0.0.1:1 with HTTPS scheme " +
        "(give them, or --auto-tls)")]
    [InlineData(
        "--listen-peer-urls http://127.0.0.1:1,https://127.0.0.1:2",
        "cannot listen on TLS for 127.0.0.1:2: KeyFile and CertFile are not presented " +
        "(give --peer-cert-file and --peer-key-file, or --peer-auto-tls)")]
    [InlineData(
        "--peer-key-file k",
        "KeyFile and CertFile must both be present[key: k, cert: ] (give both --peer-cert-file and --peer-key-file)")]
    [InlineData(
        "--auto-tls --client-cert-auth",
        "--client-cert-auth cannot be set with --auto-tls: a self-signed certificate proves nothing " +
        "(give --cert-file, --key-file and --trusted-ca-file)")]
    [InlineData(
        "--peer-cert-allowed-cn a --peer-cert-allowed-hostname b",
        "AllowedCN and AllowedHostname are mutually exclusive (cn=\"a\", hostname=\"b\") " +
        "(give one of --peer-cert-allowed-cn and --peer-cert-allowed-hostname)")]
    [InlineData(
        "--cipher-suites TLS_RSA_WITH_AES_128_GCM_SHA256,TLS_RSA_WITH_RC4_128_SHA",
        "--cipher-suites: unexpected TLS cipher suite \"TLS_RSA_WITH_RC4_128_SHA\" " +
        "(give names such as TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256; RC4 and 3DES are not supported)")]
    [InlineData(
        "--auto-tls --trusted-ca-file /nowhere/ca.pem",
        "--trusted-ca-file: open /nowhere/ca.pem: no such file or directory (correct the path)")]
    [InlineData(
        "--peer-auto-tls --peer-cert-allowed-cn c --listen-peer-urls https://a:1",
        "--peer-cert-allowed-cn does not restrict access: no peer is asked for a certificate " +
        "(give --peer-client-cert-auth and --peer-trusted-ca-file, or remove it)")]
    [InlineData(
        "--tls-min-version TLS1.3 --tls-max-version TLS1.2",
        "min version (TLS1.3) is greater than max version (TLS1.2) (change --tls-min-version or --tls-max-version)")]
    [InlineData(
        "--tls-min-version TLS1.3 --cipher-suites TLS_RSA_WITH_AES_128_GCM_SHA256",
        "cipher suites cannot be configured when only TLS1.3 is enabled " +
        "(name suites of TLS 1.3 in --cipher-suites, remove it, or lower --tls-min-version)")]
    [InlineData(
        "--tls-max-version TLS1.2 --cipher-suites TLS_AES_128_GCM_SHA256",
        "--cipher-suites names only suites of TLS 1.3, which --tls-max-version turns off (add one of TLS 1.2, or raise the version)")]
    public void Each_error_has_its_message(string arguments, string line) => Assert.Equal(
        [line], TlsSettingsValidator.Problems(TestSettings.FromFlags(arguments.Split(' ')), DateTimeOffset.UtcNow));

    [Theory]
    [InlineData(
        "--cert-file a --key-file b",
        "The scheme of client url http://localhost:2379 is HTTP while peer key/cert files are presented. Ignored key/cert files.")]
    [InlineData("--cert-file a --key-file b --auto-tls --listen-client-urls https://a:1", "ignoring client auto TLS since certs given")]
    [InlineData(
        "--peer-auto-tls",
        "The scheme of peer url http://localhost:2380 is HTTP while peer key/cert files are presented. Ignored key/cert files.")]
    [InlineData(
        "--peer-ca-file c --listen-peer-urls https://a:1",
        "--peer-ca-file is deprecated: give --peer-trusted-ca-file and --peer-client-cert-auth instead")]
    [InlineData(
        "--client-cert-auth --trusted-ca-file c",
        "The scheme of client url http://localhost:2379 is HTTP while client cert auth (--client-cert-auth) is enabled. " +
        "Ignored client cert auth for this url.")]
    public void A_flag_without_effect_causes_a_warning(string arguments, string line) => Assert.Equal(
        line, Assert.Single(TlsSettingsValidator.Notes(TestSettings.FromFlags(arguments.Split(' ')))).Text);

    [Theory]
    [InlineData(
        "--client-cert-auth --cert-file a --key-file b --listen-client-urls https://a:1",
        "--client-cert-auth without --trusted-ca-file accepts a certificate from any authority that this machine trusts " +
        "(name your CA's file in --trusted-ca-file)")]
    [InlineData(
        "--peer-client-cert-auth --peer-trusted-ca-file c",
        "--peer-client-cert-auth does not restrict access: no peer URL is https, so nobody is asked for a certificate " +
        "(listen at an https URL, or remove it)")]
    [InlineData(
        "--peer-cert-allowed-cn c",
        "--peer-cert-allowed-cn does not restrict access: no peer is asked for a certificate " +
        "(give --peer-client-cert-auth and --peer-trusted-ca-file, or remove it)")]
    [InlineData(
        "--auto-tls --trusted-ca-file c --listen-client-urls https://a:1",
        "--trusted-ca-file does not restrict access: with --auto-tls no client is asked for a certificate " +
        "(give --cert-file and --key-file)")]
    public void A_check_of_certificates_that_cannot_take_effect_is_found(string arguments, string line) => Assert.Equal(
        line, Assert.Single(TlsSettingsValidator.LostProtections(TestSettings.FromFlags(arguments.Split(' ')))));

    [Fact]
    public void A_plain_URL_beside_one_with_TLS_loses_no_protection() => Assert.Empty(TlsSettingsValidator.LostProtections(
        TestSettings.FromFlags("--client-cert-auth", "--trusted-ca-file=c", "--listen-client-urls=https://a:1,http://127.0.0.1:1")));

    [Theory]
    [InlineData("--cert-file a --key-file b", false)]
    [InlineData("--cert-file a --key-file b --client-cert-auth", true)]
    [InlineData("--cert-file a --key-file b --trusted-ca-file c", true)]
    [InlineData("--cert-file a --key-file b --ca-file c", true)]
    public void Whether_clients_need_a_certificate_is_as_in_etcd(string arguments, bool isNeeded) =>
        Assert.Equal(isNeeded, TestSettings.FromFlags(arguments.Split(' ')).ClientTls.RequiresClientCertificate);

    [Theory]
    [InlineData("--peer-cert-file a --peer-key-file b --trusted-ca-file c", false)]
    [InlineData("--peer-cert-file a --peer-key-file b --peer-client-cert-auth", true)]
    [InlineData("--peer-cert-file a --peer-key-file b --peer-trusted-ca-file c", true)]
    [InlineData("--peer-cert-file a --peer-key-file b --peer-ca-file c", true)]
    [InlineData("--peer-auto-tls --peer-trusted-ca-file c", false)]
    public void Whether_members_need_a_certificate_is_decided_by_their_own_flags(string arguments, bool isNeeded) =>
        Assert.Equal(isNeeded, TestSettings.FromFlags(arguments.Split(' ')).PeerTls.RequiresClientCertificate);
}
