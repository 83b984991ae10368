using System.IO.Compression;

namespace Netcd.Packages.Tests.Installing;

/// <summary>Checks each package's metadata, documentation and debug symbols.</summary>
[Trait("Tier", "Release")]
public sealed class PackageContentTests
{
    [Theory]
    [InlineData("Netcd.Aspire.Hosting")]
    [InlineData("Netcd.Client")]
    [InlineData("Netcd.Client.V3")]
    [InlineData("Netcd.Embedded")]
    [InlineData("Netcd.Extensions.Client")]
    [InlineData("Netcd.Extensions.Configuration")]
    [InlineData("Netcd.Extensions.Hosting")]
    [InlineData("Netcd.Testing")]
    public void A_package_has_a_readme_an_icon_a_licence_documentation_and_all_symbols(string id)
    {
        using var package = BuiltPackages.Open(id, "nupkg");
        using var symbols = BuiltPackages.Open(id, "snupkg");
        var files = package.Entries.Select(entry => entry.FullName).ToArray();
        var metadata = BuiltPackages.ManifestOf(package).ToDictionary(element => element.Name.LocalName, element => element.Value);

        Assert.Equal("Apache-2.0", metadata["license"]);
        Assert.Contains(metadata["readme"], files);
        Assert.Contains(metadata["icon"], files);
        Assert.Contains($"lib/net11.0/{id}.xml", files);
        Assert.Equal(NamesIn(package, ".dll"), NamesIn(symbols, ".pdb"));
    }

    [Theory]
    [InlineData("Netcd.Client.V3")]
    [InlineData("Netcd.Extensions.Client")]
    [InlineData("Netcd.Extensions.Configuration")]
    public void A_client_package_is_built_for_NET_11_alone(string id)
    {
        using var package = BuiltPackages.Open(id, "nupkg");

        var frameworks = BuiltPackages.ManifestOf(package).Single(element => element.Name.LocalName == "dependencies").Elements();

        Assert.Equal("net11.0", Assert.Single(frameworks).Attribute("targetFramework")!.Value);
    }

    private static IEnumerable<string> NamesIn(ZipArchive package, string extension) => package.Entries
        .Where(entry => entry.FullName.StartsWith("lib/", StringComparison.Ordinal)
            && entry.FullName.EndsWith(extension, StringComparison.Ordinal))
        .Select(entry => Path.ChangeExtension(entry.FullName, null))
        .Order();
}
