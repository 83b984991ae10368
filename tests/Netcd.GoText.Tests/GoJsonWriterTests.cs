using System.Buffers;
using System.Text;

namespace Netcd.GoText.Tests;

public class GoJsonWriterTests
{
    public static TheoryData<byte[], string> Strings => new()
    {
        { "plain/text'~ {}[]:,"u8.ToArray(), "plain/text'~ {}[]:," },
        { "\"\\\n\r\t"u8.ToArray(), "\\\"\\\\\\n\\r\\t" },
        { "\0\u0001\b\f\u001f"u8.ToArray(), "\\u0000\\u0001\\u0008\\u000c\\u001f" },
        { "<a href=\"x\">&</a>"u8.ToArray(), "\\u003ca href=\\\"x\\\"\\u003e\\u0026\\u003c/a\\u003e" },
        { [0x7f], "\u007f" },
        { "ü€😀"u8.ToArray(), "ü€😀" },
        { "\u2028\u2029\u2027\u202a"u8.ToArray(), "\\u2028\\u2029\u2027\u202a" }, // Line separators, and their neighbours.
        { [0xff, (byte)'a', 0xc3], "\\ufffda\\ufffd" },
        { [0xed, 0xa0, 0x80], "\\ufffd\\ufffd\\ufffd" },        // A lone surrogate: each byte is replaced separately.
        { [0xe2, 0x82, (byte)'x'], "\\ufffd\\ufffdx" },         // Truncated.
        { [0xc0, 0x80], "\\ufffd\\ufffd" },                     // Overlong.
        { [0xf4, 0x90, 0x80, 0x80], "\\ufffd\\ufffd\\ufffd\\ufffd" }, // Beyond Unicode.
        { [0xef, 0xbf, 0xbd], "\ufffd" },                       // The replacement character itself is fine.
    };

    [Theory, MemberData(nameof(Strings))]
    public void A_string_is_escaped_as_Go_escapes_it(byte[] text, string expected)
    {
        Assert.Equal($"\"{expected}\"", Written(text, new ArrayBufferWriter<byte>()));
    }

    [Fact]
    public void A_long_text_is_written_correctly_through_a_small_buffer()
    {
        var text = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Range(0, 5_000).Select(i => $"{i}€\n")));

        Assert.Equal(
            $"\"{Encoding.UTF8.GetString(text).Replace("\n", "\\n", StringComparison.Ordinal)}\"",
            Written(text, new ArrayBufferWriter<byte>(initialCapacity: 1)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_mixed_text_is_measured_and_written_as_its_pieces_are_wherever_slices_and_buffers_end(int seed)
    {
        var random = new Random(seed);
        var all = Strings.Select(static row => (Text: row.Data.Item1, Json: row.Data.Item2)).ToArray();
        for (var round = 0; round < 300; round++)
        {
            var pieces = random.GetItems(random.GetItems(all, random.Next(1, 5)), random.Next(200));
            byte[] text = [.. pieces.SelectMany(static piece => piece.Text)];
            var output = new ArrayBufferWriter<byte>(random.Next(1, 1000));
            var json = new GoJsonWriter(output);

            for (var read = 0; read < text.Length;)
            {
                var (before, bytesMax) = (json.BytesWritten, random.Next(6, 600));
                read += json.PartOfText(text.AsSpan(read), bytesMax);
                Assert.InRange(json.BytesWritten - before, 1, bytesMax);
            }

            json.Flush();
            Assert.Equal(Encoding.UTF8.GetBytes(string.Concat(pieces.Select(static piece => piece.Json))), output.WrittenSpan);
            Assert.Equal(output.WrittenCount, GoJsonWriter.MeasureText(text));
        }
    }

    [Theory]
    [InlineData("abc", 3, "abc", false)]
    [InlineData("abcd", 3, "abc", true)]
    [InlineData("ab\nc", 7, "ab", true)] // An escape may take six bytes.
    [InlineData("ab\u0001", 8, "ab\\u0001", false)]
    [InlineData("ab\u0001\u0001", 13, "ab\\u0001", true)]
    [InlineData("aéé", 7, "aé", true)]
    public void Truncation_respects_the_byte_limit_and_never_splits_a_character(
        string text, int maxBytes, string expected, bool isTruncated)
    {
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);

        Assert.Equal(isTruncated, json.TruncatedText(Encoding.UTF8.GetBytes(text), maxBytes));
        json.Flush();
        Assert.Equal($"\"{expected}\"", Encoding.UTF8.GetString(output.WrittenSpan));
    }

    private static string Written(byte[] text, ArrayBufferWriter<byte> output)
    {
        var json = new GoJsonWriter(output);
        json.Text(text);
        json.Flush();
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }
}
