using System.Security.Cryptography;
using System.Text;
using Netcd.SharedSource.Clients;
using Netcd.TestKit.Certificates;

namespace Netcd.Client.Tests.Connections;

/// <summary>Certificate files that change under a running client.</summary>
public sealed class ReloadedCertificatesTests : IDisposable
{
    private readonly CertificateFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void No_half_written_state_replaces_the_last_good_certificates()
    {
        var (own, renewed) = (_folder.Good, _folder.Authority.Issue("renewed"));
        var options = new NetcdClientOptions().WithCaFile(_folder.Authority.File).WithCertificateFiles(own.CertFile, own.KeyFile);
        using var source = SourceOf(options);
        var first = source.Refresh();
        var bundle = $"{_folder.UntrustedAuthority.Pem}\n{_folder.Authority.Pem}";

        foreach (var (file, text) in (IEnumerable<(string, string?)>)
        [
            (_folder.Authority.File, ""), (_folder.Authority.File, null), (_folder.Authority.File, bundle[..^100]),
            (own.CertFile, File.ReadAllText(renewed.CertFile)[..200]), (own.CertFile, File.ReadAllText(renewed.CertFile)),
            (own.KeyFile, File.ReadAllText(renewed.KeyFile)[..60]),
        ])
        {
            File.Delete(file);
            if (text is not null)
            {
                File.WriteAllText(file, text);
            }

            Assert.Same(first, source.Refresh());
        }

        own.ReplaceBy(renewed);
        File.WriteAllText(_folder.Authority.File, bundle);
        var second = source.Refresh();

        Assert.Equal(("CN=renewed", 2), (second.Certificate!.Subject, second.Authorities!.Count));
        Assert.Same(second, source.Refresh());
    }

    [Theory]
    [InlineData("der")]
    [InlineData("utf16")]
    public void One_file_may_hold_everything_in_any_order_and_in_the_forms_that_a_member_takes(string form)
    {
        var (file, other) = (_folder.Child("all"), _folder.Authority.Issue("other"));
        string[] texts =
            [.. new[] { other.KeyFile, _folder.Authority.File, _folder.Good.KeyFile, _folder.Good.CertFile }.Select(File.ReadAllText)];
        File.WriteAllBytes(file, form switch
        {
            "der" => [.. texts.SelectMany(text => Convert.FromBase64String(text[PemEncoding.Find(text).Base64Data]))],
            _ => [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(string.Join('\n', texts))],
        });

        var options = new NetcdClientOptions().WithCaFile(file).WithCertificateFiles(file, file);

        Assert.Equal(("CN=good", true), (options.Certificate!.Subject, options.Certificate.HasPrivateKey));
        Assert.Equal(["CN=ca"], options.Intermediates!.Select(one => one.Subject));
        Assert.Equal(2, options.Authorities!.Count);
    }

    [Fact]
    public void A_file_in_Base64_is_refused_with_the_cause()
    {
        File.WriteAllText(_folder.Authority.File, Convert.ToBase64String(File.ReadAllBytes(_folder.Authority.File)));

        var refusal = Assert.Throws<FormatException>(() => new NetcdClientOptions().WithCaFile(_folder.Authority.File));

        Assert.Contains("has no PEM block: save it as UTF-8, and decode any Base64", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_broken_block_in_a_bundle_is_skipped_at_the_start()
    {
        File.WriteAllText(_folder.Authority.File, $"{_folder.UntrustedAuthority.Pem[..99]}\n{_folder.Authority.Pem}");

        Assert.Equal("CN=ca", Assert.Single(new NetcdClientOptions().WithCaFile(_folder.Authority.File).Authorities!).Subject);
    }

    /// <summary>This is certbot's layout, reached through a link to its folder.</summary>
    [Fact]
    public void Files_are_read_again_through_relative_links()
    {
        var live = Directory.CreateDirectory(_folder.Child("live/app")).FullName;
        File.CreateSymbolicLink($"{live}/ca.pem", $"../../{Path.GetFileName(_folder.Authority.File)}");
        Directory.CreateSymbolicLink(_folder.Child("tls"), live);
        using var source = SourceOf(new NetcdClientOptions().WithCaFile(_folder.Child("tls/ca.pem")));

        File.WriteAllText(_folder.Authority.File, _folder.UntrustedAuthority.Pem);

        Assert.Equal("CN=stranger", Assert.Single(source.Refresh().Authorities!).Subject);
    }

    [Fact]
    public void Certificates_that_are_set_later_replace_the_files()
    {
        var options = new NetcdClientOptions().WithCaFile(_folder.Authority.File)
            .WithCertificateFiles(_folder.Good.CertFile, _folder.Good.KeyFile);

        using var copied = SourceOf(options with { UserName = "app" });
        using var replaced = SourceOf(options with { Authorities = null, Certificate = null });

        Assert.Equal((true, false), (copied.CanChange, replaced.CanChange));
    }

    private static ClientTlsSource SourceOf(NetcdClientOptions options) => new(
        (options.Authorities, options.AuthoritiesProvider), (options.Certificate, options.Intermediates, options.CertificateProvider));
}
