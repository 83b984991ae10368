using System.Globalization;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Transactions;

namespace CountOnce;

/// <summary>Increments a number once for each request ID, even if the response to a committed transaction is lost.</summary>
internal static class Counter
{
    /// <summary>If this throws, the outcome may be unknown. Call it again with the same ID, within the hour.</summary>
    public static async Task IncrementAsync(INetcdV3Client client, string key, string requestId)
    {
        var receipt = $"{key}/requests/{requestId}";
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var hour = await client.GrantLeaseAsync(TimeSpan.FromHours(1));
                await client.UpdateManyAsync([key, receipt], entries => entries[1] is not null
                    ? [] // An earlier attempt was applied.
                    : [V3Operation.Put(key, Next(entries[0])), V3Operation.Put(receipt, "", hour)]);
                return;
            }
            catch (NetcdV3Exception failure) when (failure.IsTransient && attempt < 5)
            {
                await Task.Delay(100 * attempt);
            }
        }
    }

    private static string Next(V3Entry? count) => $"{long.Parse(count?.Value.ToString() ?? "0", CultureInfo.InvariantCulture) + 1}";
}
