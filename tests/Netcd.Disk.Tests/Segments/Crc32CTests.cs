using Netcd.Wire;

namespace Netcd.Disk.Tests.Segments;

public class Crc32CTests
{
    [Fact]
    public void The_standard_check_value_matches() =>
        Assert.Equal(0xe3069283u, Crc32C.Update(crc: 0, "123456789"u8));

    [Fact]
    public void Data_of_any_length_has_the_CRC_of_its_bytes_one_by_one()
    {
        var (data, expected) = (new byte[300], 0u);
        new Random(7).NextBytes(data);
        for (var length = 1; length <= data.Length; length++)
        {
            expected = Crc32C.Update(expected, data.AsSpan(length - 1, 1));
            Assert.Equal(expected, Crc32C.Update(crc: 0, data.AsSpan(0, length)));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(1000)]
    public void Chaining_and_combining_equal_the_CRC_of_the_concatenation(int firstBytes)
    {
        var data = new byte[1000];
        new Random(7).NextBytes(data);
        var first = data.AsSpan(0, firstBytes);
        var second = data.AsSpan(firstBytes);
        var whole = Crc32C.Update(crc: 0, data);

        var firstCrc = Crc32C.Update(crc: 0, first);
        Assert.Equal(whole, Crc32C.Update(firstCrc, second));
        Assert.Equal(whole, Crc32C.Combine(firstCrc, Crc32C.Update(crc: 0, second), second.Length));
    }
}
