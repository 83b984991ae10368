using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using static Netcd.TestKit.Clusters.V3Gateway;

namespace Netcd.EndToEnd.Tests.Faults;

/// <summary>Increments one v3 key, as <see cref="V2CounterWriter"/> does for v2.</summary>
internal sealed class V3CounterWriter(int number, int valueBytes)
{
    private readonly string _key = Base64($"kept/{number}");
    private volatile Write? _last;
    private volatile int _acknowledged;
    private volatile int _failures;
    private int _attempts;

    /// <summary>The number of acknowledged writes.</summary>
    public int Acknowledged => _acknowledged;

    /// <summary>The number of writes that returned an error.</summary>
    public int Failures => _failures;

    /// <summary>The last error.</summary>
    public string LastFailure { get; private set; } = "";

    /// <summary>Writes until canceled or the connection breaks. Waits while <paramref name="mayWrite"/> returns false.</summary>
    public async Task WriteAsync(int port, Func<bool> mayWrite, CancellationToken cancellationToken)
    {
        try
        {
            using var connection = await RawConnection.OpenAsync(port);
            while (!cancellationToken.IsCancellationRequested)
            {
                await Poll.UntilAsync("a writer may go on", () => mayWrite() || cancellationToken.IsCancellationRequested);
                var value = Base64($"{++_attempts}x{new string('v', valueBytes)}");
                var response = await connection.ExchangeAsync(Request("kv/put", $$"""{"key":"{{_key}}","value":"{{value}}"}"""));
                if (response.Status == 200)
                {
                    _last = new Write(_attempts, LongOf(JsonNode.Parse(response.Body)?["header"]?["revision"]));
                    _acknowledged++;
                }
                else
                {
                    LastFailure = response.Body;
                    _failures++;
                }
            }
        }
        catch (IOException)
        {
            // The server was killed. The write in flight may or may not have been stored.
        }
    }

    /// <summary>Checks that the server has the last acknowledged value at its revision, or a later attempt.</summary>
    public async Task AssertKeptAsync(RawConnection connection)
    {
        if (_last is not { } acknowledged) // Capture this before the read, because the writer may still be running.
        {
            return;
        }

        var response = await connection.ExchangeAsync(Request("kv/range", $$"""{"key":"{{_key}}"}"""));
        var kept = JsonNode.Parse(response.Body)?["kvs"]?[0];
        Assert.True(kept is not null, $"{acknowledged} was acknowledged: {response.Body}");
        var value = Encoding.UTF8.GetString(Convert.FromBase64String($"{kept["value"]}"));
        var stored = new Write(int.Parse(value.Split('x')[0], CultureInfo.InvariantCulture), LongOf(kept["mod_revision"]));
        Assert.InRange(stored.Number, acknowledged.Number, _attempts);
        Assert.True(stored.Number == acknowledged.Number ? stored == acknowledged : stored.Revision > acknowledged.Revision,
            $"{acknowledged} was acknowledged, {stored} is stored");
    }

    private static long LongOf(JsonNode? number) => long.Parse($"{number}", CultureInfo.InvariantCulture);

    private sealed record Write(int Number, long Revision);
}
