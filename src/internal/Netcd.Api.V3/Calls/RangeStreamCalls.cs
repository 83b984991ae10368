using Netcd.Api.V3.Responses;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;

namespace Netcd.Api.V3.Calls;

/// <summary>Implements <c>KV.RangeStream</c>: the result of a range, in parts that merge into it. Thread-safe.</summary>
/// <remarks>
/// Each part is a read of its own at the revision of the first, so a slow client holds one part and no more. A compaction of that
/// revision, or the loss of the permission, ends the stream with its error.
/// </remarks>
internal sealed class RangeStreamCalls(MvccReader store, KvCalls keys, ResponseHeaders headers, V3Options options)
{
    private const int FirstReadKeys = 1000;
    private const int ReadKeysMax = 10_000; // A read of that many takes about a millisecond.

    public async Task RunAsync(V3Call call)
    {
        var request = (RangeRequest)call.Request!; // The dispatcher has decoded it.
        KvRequestValidator.CheckStream(request);
        using var values = store.PinValues();
        var left = request.Limit > 0 ? request.Limit : long.MaxValue;
        var found = (V3Result.Found)await keys.RangeAsync(request with { Limit = Math.Min(left, FirstReadKeys) }, call);
        var (revision, count) = (found.Revision, found.Count);
        request = request with { Revision = request.Revision > 0 ? request.Revision : revision, IsSerializable = true };
        while (true)
        {
            var fitting = KeyResponse.CountFitting(found, options.RequestBytesMax);
            left -= fitting;
            if (fitting == found.Keys.Count && (left == 0 || !found.HasMore))
            {
                await call.SendAsync(KeyResponse.ForStream(headers, found with { Revision = revision, Count = count }));
                await call.FlushAsync();
                return;
            }

            byte[] next = [.. found.Keys[fitting - 1].Key, 0];
            await call.SendAsync(
                KeyResponse.ForStream(headers: null, found with { Keys = [.. found.Keys.Take(fitting)], Count = 0, HasMore = false }));
            await call.FlushAsync();
            await Task.Yield(); // Let other calls run, even if the client keeps up.
            var limit = Math.Min(left, Math.Min(2 * fitting, ReadKeysMax));
            found = (V3Result.Found)await keys.RangeAsync(request with { Keys = new(next, request.Keys.End), Limit = limit }, call);
        }
    }
}
