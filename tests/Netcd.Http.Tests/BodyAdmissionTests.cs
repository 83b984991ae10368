namespace Netcd.Http.Tests;

/// <summary>Large request bodies are read only once they are admitted.</summary>
public sealed class BodyAdmissionTests
{
    private const int BodyBytes = 1 << 20;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_client_whose_wait_times_out_gets_503_before_it_sends_the_body()
    {
        var admission = new TaskCompletionSource<IDisposable?>();
        var time = new ManualTime();
        using var client = new TestClient(
            new BodyReadingHandler(), time, responseBytesMax: 0, memory: _ => new(admission.Task));
        client.Send($"PUT / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: {BodyBytes}\r\n\r\n");
        Assert.Equal(string.Empty, client.Receive());
        admission.SetResult(null);
        client.EndSending();
        await client.Served.WaitAsync(Deadline);
        Assert.Equal(
            "HTTP/1.1 503 Service Unavailable\r\nDate: D\r\nContent-Length: 57\r\nConnection: close\r\n\r\n" +
            "not enough memory for this request body, try again later\n",
            client.Receive());
    }

    [Fact]
    public void A_small_body_never_waits()
    {
        var time = new ManualTime();
        using var client = new TestClient(
            new BodyReadingHandler(), time, responseBytesMax: 0, memory: static _ => default);
        client.Send("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhello");
        Assert.EndsWith("\r\n\r\n5 bytes\n", client.Receive(), StringComparison.Ordinal);
    }

    /// <summary>Reads bodies of up to 2 MiB and responds with 400 on any error.</summary>
    private sealed class BodyReadingHandler : IHttpHandler
    {
        public async ValueTask HandleAsync(HttpExchange exchange)
        {
            var body = await exchange.ReadBodyAsync(2 * BodyBytes);
            exchange.StatusCode = body.Status == BodyStatus.Complete ? 200 : 400;
            exchange.Write(System.Text.Encoding.ASCII.GetBytes((body.Error ?? $"{body.Bytes.Length} bytes") + "\n"));
        }
    }
}
