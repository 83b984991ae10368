using Netcd.Server.Snapshots;

namespace Netcd.Server.Tests.Snapshots;

public sealed class PartWriterTests
{
    [Theory]
    [InlineData(1, 20_000)]
    [InlineData(2, 100_000)]
    [InlineData(3, 1_600_000)]
    public void Writes_of_any_size_give_the_same_bytes_in_full_parts(int seed, int writeBytesMax)
    {
        var random = new Random(seed);
        var content = new byte[5_000_000];
        random.NextBytes(content);
        var parts = new List<ArraySegment<byte>>();
        var writer = new PartWriter(parts.Add);

        for (var rest = content.AsSpan(); !rest.IsEmpty;)
        {
            var bytes = Math.Min(random.Next(writeBytesMax), rest.Length);
            rest[..bytes].CopyTo(writer.GetSpan(bytes));
            writer.Advance(bytes);
            rest = rest[bytes..];
        }

        writer.Finish();

        Assert.True(content.AsSpan().SequenceEqual([.. parts.SelectMany(static part => part)]));
        Assert.All(parts[..^1], static part => Assert.Equal(PartWriter.PartBytes, part.Count));
    }
}
