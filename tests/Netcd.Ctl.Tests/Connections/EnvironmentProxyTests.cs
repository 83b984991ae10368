using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tests.Connections;

/// <summary>Tests which endpoints use the proxy from the environment. The expected results are Go's.</summary>
public sealed class EnvironmentProxyTests
{
    [Theory]
    [InlineData("http://member.example:2379", "", true)]
    [InlineData("https://member.example:2379", "", false)]
    [InlineData("http://127.0.0.1:2379", "", false)]
    [InlineData("http://localhost:2379", "", false)]
    [InlineData("http://10.1.2.3:2379", "10.0.0.0/8", false)]
    [InlineData("http://11.1.2.3:2379", "10.0.0.0/8, 11.1.2.4", true)]
    [InlineData("http://10.1.2.3:2379", "10.1.2.3", false)]
    [InlineData("http://member.example:2379", "example", false)]
    [InlineData("http://member.example:2379", ".example", false)]
    [InlineData("http://member.example:2379", "*.example", false)]
    [InlineData("http://member.example:2379", "member.example:2379", false)]
    [InlineData("http://member.example:2379", "member.example:4001,ber.example", true)]
    [InlineData("http://member.example:2379", "*", false)]
    public void The_proxy_is_used_where_etcdctl_uses_it(string endpoint, string noProxy, bool isUsed)
    {
        var proxy = EnvironmentProxy.Find(InvocationWith(("http_proxy", "proxy.example:3128"), ("NO_PROXY", noProxy)))!;

        Assert.Equal(isUsed, !proxy.IsBypassed(new Uri(endpoint)));
        Assert.Equal(new Uri("http://proxy.example:3128"), proxy.GetProxy(new Uri("http://member.example")));
    }

    [Fact]
    public void No_proxy_is_used_without_a_proxy_variable() => Assert.Null(EnvironmentProxy.Find(InvocationWith(("no_proxy", "*"))));

    private static Invocation InvocationWith(params (string Name, string Value)[] variables) => new(
        new ParsedFlags([]),
        new ParsedFlags([]),
        new Terminal(Stream.Null, TextWriter.Null, TextWriter.Null),
        variables.ToDictionary(variable => variable.Name, variable => variable.Value));
}
