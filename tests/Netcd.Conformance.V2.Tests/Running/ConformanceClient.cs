using System.Net.Security;
using Netcd.Conformance.V2.Tests.Comparison;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V2.Tests.Running;

/// <summary>A client for one of the two servers. It reuses a keep-alive connection until the server closes it.</summary>
internal sealed class ConformanceClient(ServerProcess server) : IDisposable
{
    /// <summary>A server that is going to send or close does so within this time.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, RawConnection> _watches = [];
    private readonly AddedMember _added = new();
    private SslClientAuthenticationOptions? _client = server.Options.ClientTls;
    private RawConnection? _connection;

    /// <summary>Drops the connection and uses these TLS options from now on.</summary>
    public void SwitchIdentity(SslClientAuthenticationOptions client)
    {
        _client = client;
        _connection?.Dispose();
        _connection = null;
    }

    /// <summary>Sends a request on a new connection.</summary>
    public async Task<ObservedResponse> ExchangeOnNewConnectionAsync(RawRequest request)
    {
        using var connection = await server.ConnectAsync(_client);
        try
        {
            return ObservedResponse.From(await connection.ExchangeAsync(request));
        }
        catch (IOException failure)
        {
            return ObservedResponse.ConnectionLost(failure.Message);
        }
    }

    /// <summary>Sends a request on the keep-alive connection, reconnecting if the server has closed it.</summary>
    public async Task<ObservedResponse> ExchangeAsync(RawRequest request) =>
        _added.Normalize(await ExchangeRawAsync(_added.Expand(request)));

    public Task<ObservedResponse> PollAsync(string target, string text) => Poll.UntilAsync<ObservedResponse>(
        $"{server.Program.Name} answers '{text}' to {target}",
        async () => await ExchangeAsync(RawRequest.Get(target)) is { Body: var body } response
            && body.Contains(text, StringComparison.Ordinal)
            ? response
            : null,
        explain: () => string.Empty);

    public async Task<ObservedResponse> WatchAsync(string name, string target)
    {
        var connection = await server.ConnectAsync(_client);
        _watches.Add(name, connection);
        try
        {
            await connection.SendAsync(RawRequest.Get(target).Bytes);
            return ObservedResponse.FromHead(await connection.ReadHeadAsync());
        }
        catch (IOException failure)
        {
            return ObservedResponse.ConnectionLost(failure.Message);
        }
    }

    public async Task<ObservedResponse> ReadEventsAsync(string name, int count)
    {
        var text = string.Empty;
        try
        {
            for (var i = 0; i < count; i++)
            {
                text += $"chunk: {await _watches[name].ReadChunkAsync() ?? "(last)"}";
            }
        }
        catch (IOException failure)
        {
            text += failure.Message;
        }

        return ObservedResponse.FromText(text);
    }

    public async Task<ObservedResponse> ReadUntilAsync(string name, string text)
    {
        List<string> events = [];
        try
        {
            do
            {
                var chunk = await _watches[name].ReadChunkAsync() ?? throw new IOException("The stream ended.");
                if (events.LastOrDefault() != chunk)
                {
                    events.Add(chunk);
                }
            }
            while (!events[^1].Contains(text, StringComparison.Ordinal));
        }
        catch (IOException failure)
        {
            events.Add(failure.Message);
        }

        return ObservedResponse.FromText(string.Concat(events));
    }

    public async Task<ObservedResponse> DrainAsync(string name) =>
        ObservedResponse.FromText(await _watches[name].StaysOpenAsync(IdleTimeout) ? "left open" : "closed");

    public async Task<ObservedResponse> ReadToEndAsync(string name)
    {
        using var connection = _watches[name];
        _watches.Remove(name);
        try
        {
            var text = string.Empty;
            while (await connection.ReadChunkAsync() is { } chunk)
            {
                text += $"chunk: {chunk}";
            }

            return ObservedResponse.FromText(text);
        }
        catch (IOException failure)
        {
            return ObservedResponse.ConnectionLost(failure.Message);
        }
    }

    public void Drop(string name)
    {
        _watches[name].Dispose();
        _watches.Remove(name);
    }

    public void Dispose()
    {
        _connection?.Dispose();
        foreach (var watch in _watches.Values)
        {
            watch.Dispose();
        }
    }

    private async Task<ObservedResponse> ExchangeRawAsync(RawRequest request)
    {
        if (_connection is { IsOpen: true })
        {
            try
            {
                return ObservedResponse.From(await _connection.ExchangeAsync(request));
            }
            catch (IOException)
            {
                // Closed without notice. The retry below shows whether this request or the previous one caused it.
            }
        }

        _connection?.Dispose();
        _connection = await server.ConnectAsync(_client);
        try
        {
            return ObservedResponse.From(await _connection.ExchangeAsync(request));
        }
        catch (IOException failure)
        {
            _connection.Dispose();
            _connection = null;
            return ObservedResponse.ConnectionLost(failure.Message);
        }
    }
}
