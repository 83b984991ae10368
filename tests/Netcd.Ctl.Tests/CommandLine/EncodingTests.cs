using System.Text;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tests.Diagnosis;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.CommandLine;

/// <summary>Text that is not Unicode is refused, never turned into U+FFFD.</summary>
public sealed class EncodingTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly MockMember _member = new();

    public void Dispose()
    {
        _member.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void Unicode_with_a_byte_order_mark_is_decoded(string name)
    {
        const string Text = "grün 配置 😀 \ufffd";
        var encoding = Encoding.GetEncoding(name);

        Assert.Equal(Text, TextDecoder.Decode([.. encoding.Preamble, .. encoding.GetBytes(Text)]));
    }

    [Theory]
    [InlineData(1252, "{\n\"a\": \"grün\"}", "line 2 is not UTF-8; it looks like Windows-1252")]
    [InlineData(1252, "{\"Größe\": \"1\"}", "line 1 is not UTF-8; it looks like Windows-1252")]
    [InlineData(936, "{\"a\": \"配置\"}", "line 1 is not UTF-8; it looks like GBK")]
    [InlineData(1200, "{\"a\": \"1\"}", "it is not UTF-8; it looks like UTF-16LE")]
    public async Task Import_refuses_another_encoding_and_names_it(int codePage, string text, string reason)
    {
        var file = Write((CodePagesEncodingProvider.Instance.GetEncoding(codePage) ?? Encoding.Unicode).GetBytes(text));

        var refused = await Netcdctl.RunV2AtAsync(_member.Url, "import", file);

        Assert.Equal(1, refused.ExitCode);
        Assert.StartsWith($"{file} can't be imported: {reason}", refused.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--username root --password-file FILE get /a")]
    [InlineData("user add jo --new-password-file FILE")]
    [InlineData("user passwd jo --new-password-file FILE")]
    [InlineData("--username root:ARGUMENT get /a")]
    [InlineData("user add jo:ARGUMENT")]
    public async Task A_password_in_another_encoding_is_refused(string command)
    {
        var password = Encoding.Latin1.GetBytes("grün");
        var file = Write(password);
        var arguments = command.Split(' ').Select(word => word
            .Replace("FILE", file, StringComparison.Ordinal).Replace("ARGUMENT", ArgumentBytes.Decode(password), StringComparison.Ordinal));

        var refused = await Netcdctl.RunAtAsync(_member.Url, [.. arguments]);

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("is not UTF-8; it looks like Windows-1252", refused.Errors, StringComparison.Ordinal);
    }

    private string Write(byte[] content)
    {
        var file = _directory.Child("input");
        File.WriteAllBytes(file, content);
        return file;
    }
}
