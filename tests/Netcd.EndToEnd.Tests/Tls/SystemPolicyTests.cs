using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Tls;

public sealed class SystemPolicyTests
{
    [Theory]
    [InlineData("", "TLS_AES_256_GCM_SHA384")]
    [InlineData("TLS_AES_128_GCM_SHA256", "TLS_AES_128_GCM_SHA256")]
    public async Task The_cipher_suites_of_the_system_hold_unless_the_flag_names_others(string flag, string chosen)
    {
        using var directory = new TemporaryDirectory();
        var policy = directory.Child("openssl.cnf");
        await File.WriteAllTextAsync(
            policy, "openssl_conf=a\n[a]\nssl_conf=b\n[b]\nsystem_default=c\n[c]\nCiphersuites=TLS_AES_256_GCM_SHA384\n");
        var options = new ServerOptions
        {
            DataDir = directory.Child("data"),
            SecureClientPort = FreePorts.Take(),
            Extra = ["--auto-tls", $"--cipher-suites={flag}"],
            Environment = new Dictionary<string, string> { ["OPENSSL_CONF"] = policy },
        };
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);

        var seen = ChildProcess.Succeed("/bin/sh", "-c", $"openssl s_client -connect 127.0.0.1:{options.SecureClientPort} </dev/null");

        Assert.Contains($"Cipher is {chosen}", seen, StringComparison.Ordinal);
    }
}
