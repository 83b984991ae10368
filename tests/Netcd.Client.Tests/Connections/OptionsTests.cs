using System.Security.Cryptography.X509Certificates;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Client.Tests.Connections;

/// <summary>Tests that the constructor validates the options, instead of the first request.</summary>
public sealed class OptionsTests
{
    [Theory]
    [InlineData("localhost:2379")]
    [InlineData("ftp://10.0.0.1")]
    [InlineData("/v2/keys")]
    public void An_endpoint_must_be_an_HTTP_URL(string url)
    {
        var endpoint = new Uri(url, UriKind.RelativeOrAbsolute);
        using var client = new NetcdClient(new Uri("http://a:1"));

        Assert.Contains($"'{url}' is not a client URL", Assert.Throws<ArgumentException>(() => new NetcdClient(endpoint)).Message,
            StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => client.Endpoints = [endpoint]);
        Assert.Throws<ArgumentException>(() => client.Endpoints = []);
        Assert.Equal("a", Assert.Single(client.Endpoints).Host);
    }

    [Fact]
    public void ToString_shows_no_password()
    {
        var options = new NetcdClientOptions { Endpoints = [new("http://jo:secret@a:1")], UserName = "root", Password = "secret" };

        Assert.DoesNotContain("secret", options.ToString(), StringComparison.Ordinal);
        Assert.Contains("Endpoints = [http://a:1/], UserName = root, Password = ***", options.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_certificate_must_have_a_private_key()
    {
        using var directory = new TemporaryDirectory();
        using var authority = new TestAuthority("authority", directory.Path);
        var options = new NetcdClientOptions { Certificate = X509Certificate2.CreateFromPem(authority.Pem) };

        Assert.Contains("private key", Assert.Throws<ArgumentException>(() => new NetcdClient(options)).Message, StringComparison.Ordinal);
    }
}
