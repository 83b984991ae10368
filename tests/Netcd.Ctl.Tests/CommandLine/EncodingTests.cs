using System.Text;
using Netcd.Ctl.Output;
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
    [InlineData(1252, "{\n\"a\": \"grün\"}")]
    [InlineData(1251, "{\"a\": \"Привет\"}")]
    [InlineData(932, "{\"a\": \"設定\"}")]
    [InlineData(1200, "{\"a\": \"1\"}")] // UTF-16 without a mark.
    public async Task Import_refuses_another_encoding_and_guesses_none(int codePage, string text)
    {
        var file = Write((CodePagesEncodingProvider.Instance.GetEncoding(codePage) ?? Encoding.Unicode).GetBytes(text));

        var refused = await Netcdctl.RunV2AtAsync(_member.Url, "import", file);

        Assert.Equal(1, refused.ExitCode);
        Assert.Equal($"{file} can't be imported: it is not UTF-8; save it as UTF-8", refused.Errors.TrimEnd());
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
        Assert.Contains("is not UTF-8", refused.Errors, StringComparison.Ordinal);
    }

    private string Write(byte[] content)
    {
        var file = _directory.Child("input");
        File.WriteAllBytes(file, content);
        return file;
    }
}
