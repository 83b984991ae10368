using System.Buffers;
using System.Text;

namespace Netcd.GoText.Tests;

public class GoQuoteTests
{
    public static TheoryData<byte[], string> Strings => new()
    {
        { "plain <text> & 'more'"u8.ToArray(), "plain <text> & 'more'" },
        { "\"\\\a\b\t\n\v\f\r"u8.ToArray(), @"\""\\\a\b\t\n\v\f\r" },
        { "\0\u0006\u000e\u001b\u007f"u8.ToArray(), @"\x00\x06\x0e\x1b\x7f" },
        { "ü€😀"u8.ToArray(), "ü€😀" },
        { "\u0085\u00a0\u2028\U0010ffff"u8.ToArray(), @"\u0085\u00a0\u2028\U0010ffff" },
        { [0xff, 0xe2, 0x82, (byte)'x'], @"\xff\xe2\x82x" },
    };

    [Theory, MemberData(nameof(Strings))]
    public void A_text_is_quoted_as_Go_quotes_it_also_across_the_ends_of_buffers(byte[] text, string expected)
    {
        byte[] repeated = [.. Enumerable.Repeat(text, 100).SelectMany(static bytes => bytes)];

        Assert.Equal($"\"{expected}\"", GoQuote.Quote(text));
        Assert.Equal($"\"{string.Concat(Enumerable.Repeat(expected, 100))}\"", GoQuote.Quote(repeated));
    }

    [Fact]
    public void In_hexadecimal_every_byte_is_escaped()
    {
        var output = new ArrayBufferWriter<byte>();

        GoQuote.WriteHex(output, [0, (byte)'a', 0xff]);

        Assert.Equal(@"\x00\x61\xff", Encoding.ASCII.GetString(output.WrittenSpan));
    }
}
