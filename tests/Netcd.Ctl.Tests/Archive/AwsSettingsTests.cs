using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Netcd.Disk.Objects;
using Netcd.S3;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Network;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Archive;

/// <summary>A job that ran the AWS CLI hands its settings to netcd.</summary>
[Trait("Tier", "Integration")]
public sealed class AwsSettingsTests : IDisposable
{
    private readonly CertificateFolder _folder = new();
    private readonly S3Mock _s3 = new() { Region = "lab-1" };

    public void Dispose()
    {
        _s3.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("", "lab-1")]
    [InlineData("lab-1", "lab-2")]
    public void The_default_region_counts_unless_AWS_REGION_is_set(string region, string defaultRegion)
    {
        using var store = Open(("AWS_REGION", region), ("AWS_DEFAULT_REGION", defaultRegion));

        Assert.True(store.TryCreate("one", "1"u8.ToArray()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_bundle_decides_whom_the_client_trusts(bool isInProfile)
    {
        var port = FreePorts.Take();
        using var listener = new TcpListener(IPAddress.Loopback, port);
        using var certificate = X509Certificate2.CreateFromPemFile(_folder.Good.CertFile, _folder.Good.KeyFile);
        listener.Start();
        _ = ServeTlsAsync(listener, certificate);

        Assert.True(await Task.Run(() => Create(_folder.Authority.File)));
        var refusal = await Assert.ThrowsAnyAsync<IOException>(() => Task.Run(() => Create(_folder.UntrustedAuthority.File)));
        Assert.Contains("certificate", refusal.Message, StringComparison.Ordinal);

        bool Create(string bundle)
        {
            File.WriteAllText(_folder.Child("config"), $"[profile job]\nca_bundle = {(isInProfile ? bundle : "overruled")}\n");
            using var store = Open(("AWS_ENDPOINT_URL_S3", $"https://127.0.0.1:{port}"), ("AWS_CA_BUNDLE", isInProfile ? "" : bundle));
            return store.TryCreate("one", "1"u8.ToArray());
        }
    }

    [Theory]
    [InlineData("", "job", "virtual")]
    [InlineData("", "", "auto")]
    [InlineData("path", "job", "path")]
    public void The_profile_has_the_addressing_style_unless_the_variable_is_set(string variable, string profile, string expected)
    {
        File.WriteAllText(
            _folder.Child("config"), "[default]\ns3 =\n  addressing_style = auto\n[profile job]\ns3 =\n  addressing_style = virtual\n");

        var settings = new AwsSettings(Variables(("AWS_S3_ADDRESSING_STYLE", variable), ("AWS_PROFILE", profile)));

        Assert.Equal(expected, settings.ReadAddressingStyle());
    }

    [Fact]
    public void A_profile_with_a_block_for_S3_keeps_its_endpoint()
    {
        File.WriteAllText(
            _folder.Child("config"),
            $"[profile job] # nightly\r\ns3 =\r\n\taddressing_style = path\r\n; endpoint_url = old\r\nendpoint_url={_s3.Url}\r\n");

        Assert.Equal(_s3.Url, new AwsSettings(Variables()).ReadEndpoint());
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData("AES256", null)]
    [InlineData("aws:kms", "alias/backup")]
    public void An_upload_asks_for_the_encryption_that_is_set(string? method, string? key)
    {
        _s3.Refuse = (request, _) => request.Headers["x-amz-server-side-encryption"] == method
            && request.Headers["x-amz-server-side-encryption-aws-kms-key-id"] == key ? null : (403, "AccessDenied");
        using var store = Open(("AWS_S3_SSE", method ?? ""), ("AWS_S3_SSE_KMS_KEY_ID", key ?? ""));

        Assert.True(store.TryCreate("one", "1"u8.ToArray()));
    }

    [Theory]
    [InlineData("AWS_CA_BUNDLE")]
    [InlineData("AWS_S3_SSE")]
    [InlineData("AWS_S3_SSE_KMS_KEY_ID")]
    public void A_wrong_setting_is_named(string name) =>
        Assert.Contains(name, Assert.Throws<IOException>(() => Open((name, _folder.Child("none")))).Message, StringComparison.Ordinal);

    private IObjectStore Open(params (string Name, string Value)[] changes) =>
        ObjectStores.Open($"s3://{S3Mock.Bucket}/prod", bucket => new S3ObjectStore(bucket, Variables(changes)));

    private Func<string, string> Variables(params (string Name, string Value)[] changes)
    {
        var variables = new Dictionary<string, string>(_s3.Variables) { ["AWS_CONFIG_FILE"] = _folder.Child("config") };
        variables["AWS_PROFILE"] = "job";
        Array.ForEach(changes, change => variables[change.Name] = change.Value);
        return name => variables.GetValueOrDefault(name, "");
    }

    /// <summary>Passes one connection after the other on to the bucket.</summary>
    private async Task ServeTlsAsync(TcpListener listener, X509Certificate2 certificate)
    {
        while (true)
        {
            await using var outer = new SslStream(new NetworkStream(await listener.AcceptSocketAsync(), ownsSocket: true));
            try
            {
                await outer.AuthenticateAsServerAsync(certificate);
                using var inner = new TcpClient();
                await inner.ConnectAsync(IPAddress.Loopback, new Uri(_s3.Url).Port);
                await Task.WhenAny(outer.CopyToAsync(inner.GetStream()), inner.GetStream().CopyToAsync(outer));
            }
            catch (Exception refused) when (refused is AuthenticationException or IOException)
            {
                // The client does not trust this server.
            }
        }
    }
}
