using Microsoft.Extensions.Configuration;
using Netcd.Client;
using Netcd.Extensions.Configuration;

namespace Netcd.Packages.Tests.Configuration;

/// <summary><see cref="NetcdClientOptions"/> bound from configuration.</summary>
public sealed class OptionsBindingTests
{
    [Theory]
    [InlineData("http://a:1")]
    [InlineData("http://a:1", "http://b:1")]
    [InlineData("http://127.0.0.1:2379", "http://b:1")]
    public void Configured_endpoints_replace_the_default(params string[] urls)
    {
        var configuration = Build([.. urls.Select((url, index) => $"Client:Endpoints:{index}={url}")]);
        var outer = new NetcdConfigurationOptions();

        configuration.Bind(outer);
        var options = configuration.GetSection("Client").Get<NetcdClientOptions>()!;

        Assert.Equal(urls, options.Endpoints.Select(url => url.OriginalString));
        Assert.Equal(urls, outer.Client.Endpoints.Select(url => url.OriginalString));
    }

    [Fact]
    public void Without_configured_endpoints_the_default_stays() =>
        Assert.Equal([new Uri("http://127.0.0.1:2379")], Build(["UserName=jo"]).Get<NetcdClientOptions>()!.Endpoints);

    private static IConfigurationRoot Build(string[] settings) => new ConfigurationBuilder().AddCommandLine(settings).Build();
}
