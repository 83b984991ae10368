using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.TestKit.Network;

namespace Netcd.Ctl.Tests.Connections;

/// <summary>Tests that <c>--discovery-srv</c> finds client URLs as etcdctl does.</summary>
public sealed class SrvEndpointsTests : IDisposable
{
    private readonly FakeDnsServer _dns = new(new()
    {
        ["_etcd-client-ssl._tcp.both.test"] = [("second.both.test", 2379), ("first.both.test", 4001)],
        ["_etcd-client._tcp.both.test"] = [("open.both.test", 2379)],
        ["_etcd-client._tcp.open.test"] = [("one.open.test", 2379)],
        ["_etcd-client-blue._tcp.open.test"] = [("blue.open.test", 2379)],
    })
    {
        Priorities = { ["second.both.test"] = 20, ["first.both.test"] = 10 },
    };

    private readonly StringWriter _errors = new() { NewLine = "\n" };

    [Theory]
    [InlineData("both.test", "", "https://first.both.test:4001 https://second.both.test:2379")]
    [InlineData(
        "both.test", "--insecure-discovery", "https://first.both.test:4001 https://second.both.test:2379 http://open.both.test:2379")]
    [InlineData("open.test", "--insecure-discovery", "http://one.open.test:2379")]
    public void Secure_endpoints_come_first_and_insecure_ones_only_if_allowed(string domain, string flag, string expected) =>
        Assert.Equal(expected, Find(domain, flag, []));

    [Fact]
    public void The_SRV_name_selects_one_of_several_clusters() =>
        Assert.Equal(
            "http://blue.open.test:2379", Find("open.test", "--insecure-discovery", new() { ["ETCDCTL_DISCOVERY_SRV_NAME"] = "blue" }));

    [Fact]
    public void Ignored_insecure_endpoints_are_reported()
    {
        Find("both.test", flag: "", []);

        Assert.Equal("ignoring discovered insecure endpoint \"http://open.both.test:2379\"\n", _errors.ToString());
    }

    [Theory]
    [InlineData("none.test", "dns lookup errors: lookup _etcd-client-ssl._tcp.none.test: ")]
    [InlineData("two..dots", "dns lookup errors: lookup _etcd-client-ssl._tcp.two..dots: ")]
    [InlineData("open.test", "open.test has records for http only; --insecure-discovery accepts them.")]
    public void A_domain_without_endpoints_is_an_error(string domain, string message) =>
        Assert.StartsWith(message, Assert.Throws<CommandException>(() => Find(domain, flag: "", [])).Message, StringComparison.Ordinal);

    public void Dispose()
    {
        _dns.Dispose();
        _errors.Dispose();
    }

    private string Find(string domain, string flag, Dictionary<string, string> variables)
    {
        var flags = new ParsedFlags([.. GlobalFlags.All, .. GlobalFlags.Extra]);
        Assert.Null(FlagParser.Parse(["--discovery-srv", domain, .. flag.Length > 0 ? [flag] : Array.Empty<string>()], flags));
        using var console = new Terminal(new MemoryStream(), TextWriter.Null, _errors);
        var call = new Invocation(new ParsedFlags([]), flags, console, variables);
        return string.Join(' ', SrvEndpoints.Find(call, _dns.CreateResolver).Select(url => url.OriginalString));
    }
}
