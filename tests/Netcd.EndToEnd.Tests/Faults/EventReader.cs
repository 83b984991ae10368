using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Faults;

/// <summary>Watches all events under a key across crashes, always resuming after the last index seen.</summary>
internal sealed class EventReader(int port)
{
    private readonly List<AcknowledgedWrite> _seen = [];
    private ulong _lastIndex;

    /// <summary>The events in order of arrival. Complete only after <see cref="ReadAsync"/> has returned.</summary>
    public IReadOnlyList<AcknowledgedWrite> Seen => _seen;

    public ulong LastIndex => Volatile.Read(ref _lastIndex);

    /// <summary>Reads until an event for <paramref name="lastKey"/> arrives.</summary>
    public async Task ReadAsync(string lastKey)
    {
        var isDone = false;
        while (!isDone)
        {
            using var connection = await Poll.UntilAsync($"a server listens on {port}", TryOpenAsync, () => "");
            isDone = await ReadConnectionAsync(connection, lastKey);
        }
    }

    private async Task<RawConnection?> TryOpenAsync()
    {
        try
        {
            return await RawConnection.OpenAsync(port);
        }
        catch (IOException)
        {
            return null; // The server is down.
        }
    }

    /// <summary>Returns false if the connection broke before the last event.</summary>
    private async Task<bool> ReadConnectionAsync(RawConnection connection, string lastKey)
    {
        while (true)
        {
            RawResponse response;
            try
            {
                response = await connection.ExchangeAsync(
                    RawRequest.Get($"/v2/keys/kept?wait=true&recursive=true&waitIndex={_lastIndex + 1}"));
            }
            catch (IOException)
            {
                return false;
            }

            Assert.True(response.Status == 200, response.Body);
            var seen = AcknowledgedWrite.Read(response.Body);
            _seen.Add(seen);
            Volatile.Write(ref _lastIndex, seen.Index);
            if (seen.Key == lastKey)
            {
                return true;
            }
        }
    }
}
