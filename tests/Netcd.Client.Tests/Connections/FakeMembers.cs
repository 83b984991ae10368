using System.Net;

namespace Netcd.Client.Tests.Connections;

/// <summary>Fake members with scripted responses or failures. Records which hosts were called.</summary>
internal sealed class FakeMembers(params IEnumerable<(string Host, Func<HttpResponseMessage> Response)> members) : HttpMessageHandler
{
    private readonly Dictionary<string, Func<HttpResponseMessage>> _members = members.ToDictionary(
        member => member.Host, member => member.Response);

    /// <summary>The hosts that were called, in order.</summary>
    public List<string> CalledHosts { get; } = [];

    public Func<HttpResponseMessage> this[string host]
    {
        set => _members[host] = value;
    }

    public static HttpResponseMessage Found() => Respond(HttpStatusCode.OK, """{"action":"get","node":{"key":"/a","value":"1"}}""");

    public static HttpResponseMessage Respond(HttpStatusCode status, string body) => new(status) { Content = new StringContent(body) };

    /// <summary>Simulates a refused connection.</summary>
    public static HttpResponseMessage Refuse() => throw new HttpRequestException(HttpRequestError.ConnectionError, "refused");

    /// <summary>Simulates a connection that closes after the request was sent.</summary>
    public static HttpResponseMessage Disconnect() => throw new HttpRequestException(HttpRequestError.ResponseEnded, "ended");

    /// <summary>Creates a client with all members as endpoints.</summary>
    public NetcdClient Connect() => new(new NetcdClientOptions
    {
        Endpoints = [.. _members.Keys.Select(host => new Uri($"http://{host}:1"))],
        HealthCheckInterval = Timeout.InfiniteTimeSpan, // Probes would appear among the calls.
        Wrap = _ => this,
    });

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        CalledHosts.Add(request.RequestUri!.Host);
        return Task.FromResult(_members[request.RequestUri.Host]());
    }
}
