using Netcd.Host.Ports;
using Netcd.Logging;
using Netcd.TestKit.Logging;

namespace Netcd.Tests.Logging;

public sealed class StartupLogTests
{
    [Theory]
    [InlineData("https", "serving client requests on a:1")]
    [InlineData("unixs", "serving client requests on a:1")]
    [InlineData("http", "serving insecure client requests on a:1, this is strongly discouraged!")]
    [InlineData("unix", "serving insecure client requests on a:1, this is strongly discouraged!")]
    public void Listeners_without_TLS_are_logged_as_insecure(string scheme, string line)
    {
        var log = new LineLogger();

        StartupLog.WriteServing([new HostUrl(scheme, "a", Port: 1)], log);

        Assert.Equal([line], log.Lines);
    }
}
