using System.Buffers;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Values;

namespace Netcd.Api.V3.Tests.Calls;

public sealed class SlicedValueTests
{
    [Fact]
    public async Task A_get_that_has_begun_to_send_its_value_ends_it_after_a_compaction()
    {
        var (store, key, value) = (new MvccStore(), "k"u8.ToArray(), new byte[600_000]);
        new Random(1).NextBytes(value);
        store.Apply(new PutRequest { Key = key, Value = value });
        var result = store.Range(new RangeRequest(new KeyRange(key, "l"u8.ToArray())));
        var (response, output) = (new KeyResponse(headers: null, result), new ArrayBufferWriter<byte>());
        await response.WriteSliceAsync(output, bytes: 1000);

        store.Apply(new PutRequest { Key = key, Value = new byte[value.Length] });
        store.Attach(new CompactedFile(), cacheBytes: 0);
        store.TrimValues();
        Assert.False(((V3Result.Found)result).Keys[0].TryCopyFromMemory(start: 0, new byte[1]));
        await response.WriteSliceAsync(output, (int)response.BytesLeft);

        Assert.True(response.IsComplete);
        Assert.InRange(output.WrittenSpan.IndexOf(value), 1, 100);
    }

    private sealed class CompactedFile : IValueFile
    {
        public long MemoryBytes => 0;

        public bool TryRead(Revision revision, Span<byte> stored, bool mayBlock) => throw new InvalidOperationException("It is compacted.");

        public bool TryReadUnverified(Revision revision, int start, Span<byte> part, bool mayBlock) => false;
    }
}
