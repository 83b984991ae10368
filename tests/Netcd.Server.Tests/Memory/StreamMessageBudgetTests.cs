using Netcd.Server.Memory;

namespace Netcd.Server.Tests.Memory;

public sealed class StreamMessageBudgetTests
{
    [Theory]
    [InlineData(1024, 100, 16)]
    [InlineData(160, 108, 1)]
    [InlineData(160, 150, 0)]
    public void A_stream_buffers_less_as_the_heap_fills(long limitMiB, long usedMiB, long bufferMiB) =>
        Assert.Equal(bufferMiB << 20, new MemoryBudget(limitMiB << 20).StreamMessageBytesMax(usedMiB << 20));
}
