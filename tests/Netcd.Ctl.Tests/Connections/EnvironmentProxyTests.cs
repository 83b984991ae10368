using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tests.Connections;

/// <summary>For which endpoints the proxy of the environment is used. The expectations are Go's.</summary>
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
    public void It_is_used_where_etcdctl_uses_it(string endpoint, string exceptions, bool isUsed)
    {
        var proxy = EnvironmentProxy.Find(CallWith(("http_proxy", "proxy.example:3128"), ("NO_PROXY", exceptions)))!;

        Assert.Equal(isUsed, !proxy.IsBypassed(new Uri(endpoint)));
        Assert.Equal(new Uri("http://proxy.example:3128"), proxy.GetProxy(new Uri("http://member.example")));
    }

    [Fact]
    public void Without_a_variable_there_is_none() => Assert.Null(EnvironmentProxy.Find(CallWith(("no_proxy", "*"))));

    private static Invocation CallWith(params (string Name, string Value)[] variables) => new(
        new ParsedFlags([]),
        new ParsedFlags([]),
        new Terminal(Stream.Null, TextWriter.Null, TextWriter.Null),
        variables.ToDictionary(variable => variable.Name, variable => variable.Value));
}
