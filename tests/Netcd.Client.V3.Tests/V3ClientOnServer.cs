using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Client.V3.Tests;

/// <summary>The base of the contracts that share a server. Each test has its own key prefix and a deadline.</summary>
[Trait("Tier", "Integration")]
public abstract class V3ClientOnServer(SharedV3Server server) : IDisposable
{
    private readonly CancellationTokenSource _deadline = new(4 * Poll.Deadline);
    private readonly List<NetcdV3Client> _clients = [];

    protected SharedV3Server Server => server;

    protected string Prefix { get; } = $"/{Guid.NewGuid():N}/";

    protected TestClock Clock { get; } = new(DateTimeOffset.UnixEpoch);

    protected CancellationToken Deadline => _deadline.Token;

    protected NetcdV3Client Client => field ??= Open(OptionsOf(server.Url));

    public void Dispose()
    {
        _clients.ForEach(client => client.Dispose());
        _deadline.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static NetcdV3ClientOptions OptionsOf(params string[] urls) =>
        new() { Endpoints = [.. urls.Select(url => new Uri(url))], RequestTimeout = Poll.Deadline };

    protected static async Task<T> NextAsync<T>(IAsyncEnumerator<T> items)
    {
        Assert.True(await items.MoveNextAsync());
        return items.Current;
    }

    protected static Task UntilCanceledAsync(CancellationToken lost) =>
        Poll.UntilAsync("the token is canceled", () => lost.IsCancellationRequested);

    protected NetcdV3Client Open(NetcdV3ClientOptions options)
    {
        _clients.Add(new NetcdV3Client(options));
        return _clients[^1];
    }
}
