using System.Net;
using Netcd.TestKit.Time;

namespace Netcd.Client.Tests.Connections;

/// <summary>Tests endpoint failover, and how a write with an unknown outcome is reported.</summary>
public sealed class FailOverTests
{
    [Fact]
    public async Task The_last_member_that_responded_is_tried_first()
    {
        using var members = new FakeMembers(("a", FakeMembers.Refuse), ("b", FakeMembers.Found));
        using var client = members.Connect();

        await client.Keys.GetAsync("/a");
        await client.Keys.GetAsync("/a");

        Assert.Equal(["a", "b", "b"], members.CalledHosts);
        Assert.Equal("b", client.Endpoints[0].Host);
    }

    [Fact]
    public async Task A_write_fails_over_only_if_the_first_member_cannot_have_received_it()
    {
        using var members = new FakeMembers(("a", FakeMembers.Refuse), ("b", FakeMembers.Found));
        using var client = members.Connect();
        await client.Keys.SetAsync("/a", "1");
        members["b"] = FakeMembers.Disconnect;

        var failure = await Assert.ThrowsAsync<ClusterUnavailableException>(() => client.Keys.SetAsync("/a", "2"));

        Assert.True(failure.MayBeDone);
        Assert.Equal(["a", "b", "b"], members.CalledHosts);
    }

    [Fact]
    public async Task A_read_tries_every_member_and_reports_each_failure()
    {
        using var members = new FakeMembers(
            ("a", FakeMembers.Refuse), ("b", FakeMembers.Disconnect),
            ("c", () => FakeMembers.Respond(HttpStatusCode.ServiceUnavailable, "During election")));
        using var client = members.Connect();

        var failure = await Assert.ThrowsAsync<ClusterUnavailableException>(() => client.Keys.GetAsync("/a"));

        Assert.False(failure.MayBeDone);
        Assert.Equal("http://a:1: refused; http://b:1: ended; http://c:1: 503 During election", failure.Message);
    }

    [Fact]
    public async Task A_write_is_known_not_to_be_applied_if_the_certificate_is_rejected()
    {
        using var members = new FakeMembers(("a", () => throw new HttpRequestException(
            "An error occurred while sending the request.", new IOException("error:0A000412:SSL routines::sslv3 alert bad certificate"))));
        using var client = members.Connect();

        var failure = await Assert.ThrowsAsync<ClusterUnavailableException>(() => client.Keys.SetAsync("/a", "1"));

        Assert.False(failure.MayBeDone);
        Assert.Equal("http://a:1: error:0A000412:SSL routines::sslv3 alert bad certificate", failure.Message);
    }

    [Theory]
    [InlineData(500)]
    [InlineData(503)]
    public async Task Behind_one_address_a_server_error_leads_to_a_new_connection(int status)
    {
        using var cutOff = new FakeMembers(("a", () => FakeMembers.Respond((HttpStatusCode)status, "")));
        using var healthy = new FakeMembers(("a", FakeMembers.Found));
        var balancer = new Queue<FakeMembers>([cutOff, healthy]);
        using var client = new NetcdClient(new NetcdClientOptions
        {
            Endpoints = [new Uri("http://a:1")],
            Time = new TestClock(DateTimeOffset.UnixEpoch),
            Wrap = _ => balancer.Dequeue(),
        });

        await Assert.ThrowsAnyAsync<NetcdException>(() => client.Keys.SetAsync("/a", "1"));
        await client.Keys.SetAsync("/a", "1");

        Assert.Equal((1, 1), (cutOff.CalledHosts.Count, healthy.CalledHosts.Count));
    }

    [Fact]
    public async Task Only_advertised_HTTP_URLs_become_endpoints()
    {
        using var members = new FakeMembers(("a", () => FakeMembers.Respond(
            HttpStatusCode.OK,
            """{"members":[{"id":"1","clientURLs":["unix://localhost:1","http://b:1"]},{"id":"2","clientURLs":["https://c:1"]}]}""")));
        using var client = members.Connect();

        await client.SyncEndpointsAsync();

        Assert.Equal(["http://b:1", "https://c:1"], client.Endpoints.Select(endpoint => endpoint.OriginalString));
    }

    [Fact]
    public async Task Synced_endpoints_do_not_start_with_a_member_that_failed()
    {
        using var members = new FakeMembers(("a", FakeMembers.Refuse), ("b", () => FakeMembers.Respond(
            HttpStatusCode.OK, """{"members":[{"id":"1","clientURLs":["http://a:1"]},{"id":"2","clientURLs":["http://b:1"]}]}""")));
        using var client = members.Connect();

        await client.SyncEndpointsAsync();

        Assert.Equal(["b", "a"], client.Endpoints.Select(endpoint => endpoint.Host));
    }

    [Theory]
    [InlineData(404, """{"errorCode":100,"message":"Key not found","cause":"/a","index":7}""", NetcdErrorCode.KeyNotFound, false)]
    [InlineData(412, """{"errorCode":101,"message":"Compare failed","cause":"[1 != 2]","index":7}""", NetcdErrorCode.CompareFailed, false)]
    [InlineData(
        500, """{"errorCode":300,"message":"Raft Internal Error","cause":"timed out","index":7}""", NetcdErrorCode.RaftInternal, true)]
    public async Task An_error_has_its_code_and_says_whether_the_write_may_have_been_applied(
        int status, string body, NetcdErrorCode code, bool mayBeDone)
    {
        using var members = new FakeMembers(("a", () => FakeMembers.Respond((HttpStatusCode)status, body)), ("b", FakeMembers.Found));
        using var client = members.Connect();

        var error = await Assert.ThrowsAsync<NetcdException>(() => client.Keys.SetAsync("/a", "1"));

        Assert.Equal((code, 7UL, mayBeDone), (error.ErrorCode, error.Index, error.MayBeDone));
        Assert.Equal(["a"], members.CalledHosts);
    }
}
