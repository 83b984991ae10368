using System.Collections.Concurrent;
using System.Globalization;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Faults;

/// <summary>Increments one v2 key as fast as the server allows and records the acknowledged writes.</summary>
/// <remarks>The value is the counter plus padding, so that WAL segments fill up sooner.</remarks>
internal sealed class V2CounterWriter(int number, int valueBytes)
{
    private readonly ConcurrentQueue<AcknowledgedWrite> _acknowledged = [];
    private volatile AcknowledgedWrite? _last;
    private volatile int _failures;
    private int _attempts;

    public string Key { get; } = $"/kept/w{number}";

    /// <summary>Every acknowledged write, in order.</summary>
    public IReadOnlyCollection<AcknowledgedWrite> Acknowledged => _acknowledged;

    /// <summary>The last acknowledged write.</summary>
    public AcknowledgedWrite? Last => _last;

    /// <summary>The number of writes that returned an error.</summary>
    public int Failures => _failures;

    /// <summary>The last error response.</summary>
    public RawResponse? LastFailure { get; private set; }

    /// <summary>Writes until canceled or the connection breaks. Waits while <paramref name="mayWrite"/> returns false.</summary>
    public async Task WriteAsync(int port, Func<bool> mayWrite, CancellationToken cancellationToken)
    {
        try
        {
            using var connection = await RawConnection.OpenAsync(port);
            while (!cancellationToken.IsCancellationRequested)
            {
                await Poll.UntilAsync("a writer may go on", () => mayWrite() || cancellationToken.IsCancellationRequested);
                var value = string.Create(CultureInfo.InvariantCulture, $"{++_attempts}x{new string('v', valueBytes)}");
                var response = await connection.ExchangeAsync(
                    RawRequest.WithForm("PUT", $"/v2/keys{Key}?noValueOnSuccess=true", $"value={value}"));
                if (response.Status is 200 or 201)
                {
                    _last = new AcknowledgedWrite(response.EtcdIndex, Key, _attempts);
                    _acknowledged.Enqueue(_last);
                }
                else
                {
                    LastFailure = response;
                    _failures++;
                }
            }
        }
        catch (IOException)
        {
            // The server was killed. The write in flight may or may not have been stored.
        }
    }

    /// <summary>Checks that the server has the last acknowledged value or a later attempt.</summary>
    public async Task AssertKeptAsync(RawConnection connection)
    {
        if (_last is not { } acknowledged) // Capture this before the read, because the writer may still be running.
        {
            return;
        }

        var response = await connection.ExchangeAsync(RawRequest.Get("/v2/keys" + Key));
        Assert.True(response.Status == 200, $"{acknowledged} was acknowledged: {response.Body}");
        var stored = AcknowledgedWrite.Read(response.Body);
        Assert.InRange(stored.Number, acknowledged.Number, _attempts);
        Assert.True(stored.Number == acknowledged.Number ? stored == acknowledged : stored.Index > acknowledged.Index,
            $"{acknowledged} was acknowledged, {stored} is stored");
    }
}
