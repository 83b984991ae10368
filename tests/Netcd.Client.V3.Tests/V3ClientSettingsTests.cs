using Microsoft.Extensions.Configuration;
using Netcd.TestKit.Certificates;

namespace Netcd.Client.V3.Tests;

public sealed class V3ClientSettingsTests
{
    [Theory]
    [InlineData("http://a:1", "http://a:1")]
    [InlineData(" a:1 , [::1]:2 ;; ", "http://a:1 http://[::1]:2")]
    [InlineData("a:1;ServerName=b", "https://a:1")]
    [InlineData("user=al;ENDPOINT=unix:///run/netcd.sock,https://b:2/", "unix:///run/netcd.sock https://b:2/")]
    public void Endpoints_may_omit_their_key_and_their_scheme(string text, string expected) =>
        Assert.Equal(expected, string.Join(' ', NetcdV3ClientOptions.Parse(text).Endpoints.Select(url => url.OriginalString)));

    [Theory]
    [InlineData("a=b c", "a=b c")]
    [InlineData("\" a;b \" ", " a;b ")]
    [InlineData("\"a\"\"b\"\"\"", "a\"b\"")]
    [InlineData("'a\"''b'", "a\"'b")]
    public void A_value_may_be_quoted(string text, string expected)
    {
        var options = NetcdV3ClientOptions.Parse($"a:1;Password={text};User=al");

        Assert.Equal(("al", expected), (options.UserName, options.Password));
        Assert.DoesNotContain(expected, options.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(" ", "is empty")]
    [InlineData("a:1;User=al;Password=x;secret", "Part 4")]
    [InlineData("a:1;User=al;Password=x;secret=y", "key is none of")]
    [InlineData("a:1;Password=\"secret", "not closed")]
    [InlineData("a:1;Password=\"x\"secret", "follows its closing quote")]
    [InlineData("Endpoints=;User=al", "names no endpoint")]
    [InlineData("a:1,http://al:secret@b:2", "Endpoint 2")]
    [InlineData("ftp://secret:1", "Endpoint 1")]
    [InlineData("a:1,[::1]", "Endpoint 2 has no scheme and no port")]
    [InlineData("a:1;Password=secret", "without UserName")]
    [InlineData("a:1;KeyFile=secret", "without CertFile")]
    [InlineData("http://a:1;CaFile=ca.pem", "no endpoint uses it")]
    [InlineData("a:1;RequestTimeout=5", "such as 500ms")]
    [InlineData("a:1;RequestTimeout=NaNs", "such as 500ms")]
    [InlineData("a:1;KeepAliveTime=999ms", "at least 1000 ms")]
    [InlineData("a:1;AutoSyncInterval=0s", "at least 1000 ms")]
    [InlineData("a:1;InsecureSkipTlsVerify=yes", "true or false")]
    public void A_mistake_is_explained_without_showing_a_secret(string text, string expected)
    {
        var failure = Assert.Throws<FormatException>(() => new NetcdV3Client(text));

        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", failure.ToString().Split('\n')[0], StringComparison.Ordinal);
    }

    [Fact]
    public void Bound_properties_override_the_connection_string()
    {
        var options = Bind(
            ("ConnectionString", "a:1;User=al;Password=x;ServerName=n;ConnectTimeout=1.5s;RequestTimeout=1m;KeepAliveTime=00:00:07"),
            ("Endpoints:0", "b:2"),
            ("Endpoints:1", "c:3"),
            ("Password", "y"),
            ("ServerName", ""),
            ("RequestTimeout", "00:00:03")).ToOptions();

        Assert.Equal([new Uri("http://b:2"), new Uri("http://c:3")], options.Endpoints);
        Assert.Equal(("al", "y", null), (options.UserName, options.Password, options.ServerName));
        Assert.Equal(
            [1.5, 3, 7], new[] { options.ConnectTimeout, options.RequestTimeout, options.KeepAliveTime }.Select(time => time.TotalSeconds));
    }

    [Fact]
    public void A_binder_that_misreads_a_setting_causes_an_error()
    {
        Assert.Throws<FormatException>(Bind(("ConnectionString", "a:1"), ("RequestTimeout", "5")).ToOptions);
        Assert.Throws<FormatException>(Bind(("Endpoints", "a:1,b:2")).ToOptions); // The binder skips text where it expects a list.
    }

    [Fact]
    public void A_bad_file_is_named_with_its_setting()
    {
        using var certificates = new CertificateFolder();
        var (good, other) = (certificates.Good, certificates.Authority.Issue("other"));

        Assert.Contains("CaFile", Assert.Throws<IOException>(() => Parse($"CaFile={certificates.Child("none")}")).Message);
        Assert.Contains($"CaFile {good.KeyFile}", Assert.Throws<FormatException>(() => Parse($"CaFile={good.KeyFile}")).Message);
        Assert.Contains(
            "KeyFile", Assert.Throws<FormatException>(() => Parse($"CertFile={good.CertFile};KeyFile={other.KeyFile}")).Message);

        static NetcdV3ClientOptions Parse(string files) => NetcdV3ClientOptions.Parse($"a:1;{files}");
    }

    [Fact]
    public void One_file_may_hold_the_certificate_its_chain_and_its_key()
    {
        using var certificates = new CertificateFolder();
        var file = certificates.Child("all.pem");
        string[] parts = [certificates.Good.CertFile, certificates.Authority.File, certificates.Good.KeyFile];
        File.WriteAllLines(file, parts.Select(File.ReadAllText));

        var options = NetcdV3ClientOptions.Parse($"a:1;CertFile={file}");

        Assert.True(options.Certificate!.HasPrivateKey);
        Assert.Equal(options.Certificate.Issuer, Assert.Single(options.Intermediates!).Subject);
    }

    private static NetcdV3ClientSettings Bind(params (string Key, string Value)[] values) => new ConfigurationBuilder()
        .AddInMemoryCollection(values.Select(pair => KeyValuePair.Create<string, string?>(pair.Key, pair.Value)))
        .Build()
        .Get<NetcdV3ClientSettings>()!;
}
