using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Diagnosis;

/// <summary>A mock member with responses that the test configures.</summary>
internal sealed class MockMember : IDisposable
{
    private const byte TlsHandshake = 22; // RFC 8446 §5.1

    private readonly TcpListener _listener;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _serving;

    /// <param name="id">The member ID.</param>
    public MockMember(string id = "a1")
    {
        var port = FreePorts.Take();
        Id = id;
        Url = $"http://127.0.0.1:{port}";
        _listener = new TcpListener(IPAddress.Loopback, port);
        _listener.Start();
        _serving = ServeAsync();
    }

    public string Id { get; }

    public string Url { get; }

    /// <summary>The cluster's member list. If empty, only this member is listed.</summary>
    public IReadOnlyList<string> Members { get; set; } = [];

    /// <summary>The ID of a learner, or empty if there is none.</summary>
    public string Learner { get; set; } = "";

    public bool IsHealthy { get; set; } = true;

    /// <summary>Whether it refuses requests as a netcd does while it repairs itself at its start.</summary>
    public bool IsHeldUp { get; set; }

    /// <summary>Whether the v3 NOSPACE alarm is active.</summary>
    public bool HasSpaceAlarm { get; set; }

    public string Version { get; set; } = "3.4.23";

    /// <summary>The body of <c>/metrics</c>. If empty, the path returns 404.</summary>
    public string Metrics { get; set; } = "";

    /// <summary>The body of <c>/netcd/members</c>. By default that of a netcd without v3, so that no gRPC is expected of it.</summary>
    public string Status { get; set; } = """{"members":[]}""";

    /// <summary>The body of <c>/netcd/usage</c>. If null, the path returns 404.</summary>
    public string? Usage { get; set; }

    /// <summary>How far the member's clock is ahead.</summary>
    public TimeSpan ClockSkew { get; set; }

    /// <summary>Returns the JSON of an entry in the member list.</summary>
    public static string Member(string id, string name, string clientUrl, string peerUrl = "http://127.0.0.1:2380") =>
        $$"""{"id":"{{id}}","name":"{{name}}","peerURLs":["{{peerUrl}}"],"clientURLs":[{{(clientUrl.Length > 0 ? $"\"{clientUrl}\"" : "")}}]}""";

    public void Dispose()
    {
        _stopping.Cancel();
        _listener.Dispose();
        _serving.Wait();
        _stopping.Dispose();
    }

    private async Task ServeAsync()
    {
        try
        {
            while (true)
            {
                using var client = await _listener.AcceptTcpClientAsync(_stopping.Token);
                try
                {
                    await ServeAsync(client.GetStream());
                }
                catch (IOException)
                {
                    // The client disconnected.
                }
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or InvalidOperationException or SocketException)
        {
        }
    }

    private async Task ServeAsync(NetworkStream stream)
    {
        var first = new byte[1];
        await stream.ReadExactlyAsync(first, _stopping.Token);
        if (first[0] == TlsHandshake)
        {
            await stream.WriteAsync("HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n"u8.ToArray(), _stopping.Token);
            return;
        }

        using var reader = new StreamReader(stream, Encoding.ASCII);
        var request = await reader.ReadLineAsync(_stopping.Token) ?? "";
        while (await reader.ReadLineAsync(_stopping.Token) is { Length: > 0 })
        {
        }

        await stream.WriteAsync(Encoding.ASCII.GetBytes(BuildResponse(request.Split(' ').ElementAtOrDefault(1) ?? "")), _stopping.Token);
    }

    private string BuildResponse(string path)
    {
        var body = path switch
        {
            _ when IsHeldUp => """{"message":"netcd: this member has not caught up yet"}""",
            "/v2/members" => $$"""{"members":[{{string.Join(',', Members.Count > 0 ? Members : [Member(Id, "one", Url)])}}]}""",
            "/netcd/members"
                when Learner.Length > 0 => $$"""{"members":[{"id":"{{Id}}","role":"voter"},{"id":"{{Learner}}","role":"learner"}]}""",
            "/netcd/members" => Status,
            "/netcd/usage" => Usage,
            "/v2/stats/self" => $$"""{"name":"one","id":"{{Id}}","startTime":"{{Url}}"}""",
            "/version" => $$"""{"etcdserver":"{{Version}}","etcdcluster":"3.4.0"}""",
            "/metrics" when Metrics.Length > 0 => Metrics,
            "/health" when HasSpaceAlarm => """{"health":"false"}""",
            "/health" or "/health?exclude=NOSPACE" => $$"""{"health":"{{(IsHealthy ? "true" : "false")}}"}""",
            _ => null,
        };
        var date = (DateTimeOffset.UtcNow + ClockSkew).ToString("R", CultureInfo.InvariantCulture);
        var status = IsHeldUp ? "503 Service Unavailable" : body is null ? "404 Not Found" : "200 OK";
        return $"HTTP/1.1 {status}\r\nDate: {date}\r\nConnection: close\r\n"
            + $"Content-Length: {body?.Length ?? 0}\r\n\r\n{body}";
    }
}
