using System.IO.Compression;
using System.Xml.Linq;

namespace Netcd.Packages.Tests.Installing;

/// <summary>The NuGet packages that <c>eng/package.sh</c> built from this repository.</summary>
internal static class BuiltPackages
{
    /// <summary>The repository root.</summary>
    public static string Repository { get; } = FindRepository();

    /// <exception cref="InvalidOperationException">No packages have been built.</exception>
    public static string Folder
    {
        get
        {
            var folder = Path.Combine(Repository, "artifacts", "packages");
            return Directory.Exists(folder) && Directory.GetFiles(folder, "Netcd.Client.*.nupkg").Length > 0
                ? folder
                : throw new InvalidOperationException($"There are no packages in {folder}: run eng/package.sh dotnet.");
        }
    }

    /// <param name="id">The package ID.</param>
    /// <param name="extension">The file extension: <c>nupkg</c>, or <c>snupkg</c> for symbols.</param>
    public static ZipArchive Open(string id, string extension) =>
        ZipFile.OpenRead(Assert.Single(
            Directory.GetFiles(Folder, $"{id}.*.{extension}"), file => char.IsAsciiDigit(Path.GetFileName(file)[id.Length + 1])));

    /// <summary>Returns the source commit recorded in a package's manifest.</summary>
    public static string CommitOf(string id)
    {
        using var package = Open(id, "nupkg");
        return ManifestOf(package).Single(element => element.Name.LocalName == "repository").Attribute("commit")!.Value;
    }

    /// <summary>Returns the metadata elements of a package's .nuspec.</summary>
    public static IEnumerable<XElement> ManifestOf(ZipArchive package)
    {
        using var manifest = package.Entries.Single(entry => entry.FullName.EndsWith(".nuspec", StringComparison.Ordinal)).Open();
        return XDocument.Load(manifest).Root!.Elements().Single().Elements();
    }

    private static string FindRepository()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "netcd.slnx")))
        {
            folder = folder.Parent ?? throw new DirectoryNotFoundException("No netcd.slnx above the test.");
        }

        return folder.FullName;
    }
}
