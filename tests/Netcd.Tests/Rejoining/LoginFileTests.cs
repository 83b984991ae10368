using System.Text;
using Netcd.Rejoining;
using Netcd.TestKit.Processes;
using Netcd.Tls;

namespace Netcd.Tests.Rejoining;

/// <summary>Tests login files as Notepad, PowerShell and people write them.</summary>
public sealed class LoginFileTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private string Path => _directory.Child("login");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("root:secret\n")]
    [InlineData("root:secret\r\nwhatever")]
    [InlineData("root:secret\rwhatever")]
    [InlineData("root:secret")]
    [InlineData("\n\r\nroot:secret\n")]
    public void A_login_is_the_first_line_that_is_not_empty_in_every_encoding(string text)
    {
        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, new UTF8Encoding(false) })
        {
            File.WriteAllText(Path, text, encoding);

            var login = LoginFile.Read("--f", Path);
            Assert.Equal("root:secret", Encoding.UTF8.GetString(Convert.FromBase64String(login.Credentials)));
            Assert.Null(login.Warning);
        }
    }

    [Fact]
    public void A_password_keeps_its_spaces_and_non_ASCII_letters()
    {
        File.WriteAllText(Path, "root:gehe\u00EDm \n", Encoding.Unicode);

        var login = LoginFile.Read("--f", Path);

        Assert.Equal("root:gehe\u00EDm ", Encoding.UTF8.GetString(Convert.FromBase64String(login.Credentials)));
        Assert.Equal("the value has a blank at its end: is that part of the password?", login.Warning);
    }

    [Fact]
    public void A_password_in_a_legacy_code_page_is_sent_unchanged_with_a_hint()
    {
        File.WriteAllText(Path, "root:gehe\u00EDm\n", Encoding.Latin1);

        var login = LoginFile.Read("--f", Path);

        Assert.Equal("root:gehe\u00EDm", Encoding.Latin1.GetString(Convert.FromBase64String(login.Credentials)));
        Assert.Equal("its first line is not in UTF-8: save it as UTF-8", login.Warning);
    }

    [Fact]
    public void UTF_16_without_a_mark_is_no_password()
    {
        File.WriteAllBytes(Path, Encoding.Unicode.GetBytes("root:secret\n"));

        var expected = $"--f: {Path}: it is not UTF-8 (save it as UTF-8)";
        Assert.Equal(expected, Assert.Throws<TlsFileException>(() => LoginFile.Read("--f", Path)).Message);
        Assert.Equal(expected, Assert.Throws<TlsFileException>(() => LoginFile.ReadRootPassword("--f", Path)).Message);
    }

    [Theory]
    [InlineData("", "the file is empty")]
    [InlineData("secret\n", "its first line is not name:password")]
    [InlineData(":secret\n", "its first line is not name:password")]
    public void A_file_without_a_login_is_reported_without_its_content(string text, string reason)
    {
        File.WriteAllText(Path, text);

        Assert.Equal(
            $"--f: {Path}: {reason} (write those of a user with the role root, such as root:secret)",
            Assert.Throws<TlsFileException>(() => LoginFile.Read("--f", Path)).Message);
    }

    [Fact]
    public void A_file_readable_by_others_causes_a_warning()
    {
        if (OperatingSystem.IsWindows())
        {
            return; // Windows has no file modes.
        }

        File.WriteAllText(Path, "root:secret\n");
        File.SetUnixFileMode(Path, UnixFileMode.UserRead);
        Assert.Empty(LoginFile.Notes("--rejoin-login-file", Path));

        File.SetUnixFileMode(Path, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        Assert.Equal(
            $"--rejoin-login-file: other users of this machine can read the password in {Path} (chmod 600 it)",
            Assert.Single(LoginFile.Notes("--rejoin-login-file", Path)).Text);
    }
}
