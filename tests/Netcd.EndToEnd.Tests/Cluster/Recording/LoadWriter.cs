using System.Globalization;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster.Recording;

/// <summary>Writes each key once, round-robin over the members. Never retries a failed write.</summary>
internal sealed class LoadWriter(WriteRecord record, Func<IReadOnlyList<ProcessMember>> targets, int number) : IDisposable
{
    /// <summary>How long to wait for a response before moving on to the next member.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(1);

    private readonly Dictionary<ProcessMember, RawConnection> _connections = [];
    private int _attempts;

    /// <summary>
    /// Writes until canceled, or <paramref name="maxWrites"/> times, with at least <paramref name="pause"/> between writes.
    /// </summary>
    public async Task WriteAsync(int maxWrites, TimeSpan pause, CancellationToken stop)
    {
        using var pace = pause == TimeSpan.Zero ? null : new PeriodicTimer(pause);
        while (_attempts < maxWrites && !stop.IsCancellationRequested)
        {
            if (targets() is { Count: > 0 } reachable)
            {
                await WriteOnceAsync(reachable[(number + _attempts) % reachable.Count]);
            }

            if (pace is not null)
            {
                await pace.WaitForNextTickAsync(CancellationToken.None);
            }
        }
    }

    public void Dispose()
    {
        foreach (var connection in _connections.Values)
        {
            connection.Dispose();
        }
    }

    private async Task WriteOnceAsync(ProcessMember member)
    {
        var value = (++_attempts).ToString(CultureInfo.InvariantCulture);
        var key = string.Create(CultureInfo.InvariantCulture, $"{record.KeyDirectory}/w{number}/{_attempts:D6}");
        record.RecordAttempt(key, value);
        try
        {
            if (!_connections.TryGetValue(member, out var connection))
            {
                _connections[member] = connection = await RawConnection.OpenAsync(member.Options.Address, member.Options.ClientPort);
            }

            using var timeout = new CancellationTokenSource(RequestTimeout);
            await using var abandon = timeout.Token.Register(connection.Dispose);
            var response = await connection.ExchangeAsync(RawRequest.WithForm("PUT", $"/v2/keys{key}", $"value={value}"));
            if (response.Status == 201)
            {
                record.Acknowledge(StoredWrite.OfResponse(response.Body));
            }
            else
            {
                record.RecordFailure(member, response);
            }
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException)
        {
            // The member is down or the request timed out: the outcome of the write is unknown.
            if (_connections.Remove(member, out var broken))
            {
                broken.Dispose();
            }
        }
    }
}
