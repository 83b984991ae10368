using System.Xml.Linq;

namespace Netcd.Architecture.Tests;

/// <summary>A project file: its name, folder and references.</summary>
internal sealed record Project(string Name, string Folder, string[] References, string[] Frameworks, string[] Packages)
{
    /// <summary>The namespace of the files in the project's folder: its name, unless the project file sets another.</summary>
    public string RootNamespace { get; private init; } = Name;

    /// <summary>The full paths of the files outside its folder that the project compiles. They may have wildcards.</summary>
    public string[] LinkedFiles { get; private init; } = [];

    public bool IsSource => Path.GetRelativePath(Repository.Root, Folder).StartsWith("src", StringComparison.Ordinal);

    public IEnumerable<string> SourceFiles =>
        Directory.GetFiles(Folder, "*.cs", SearchOption.AllDirectories).Where(path => !Repository.IsBuildOutput(path));

    public static Project Read(string path)
    {
        var document = XDocument.Load(path);
        var name = Path.GetFileNameWithoutExtension(path);
        return new Project(
            name,
            Path.GetDirectoryName(path) ?? Repository.Root,
            [.. Included(document, "ProjectReference").Select(item => Path.GetFileNameWithoutExtension(item.Replace('\\', '/')))],
            [.. Included(document, "FrameworkReference")],
            [.. Included(document, "PackageReference")])
        {
            RootNamespace = document.Descendants("RootNamespace").FirstOrDefault()?.Value ?? name,
            LinkedFiles =
            [
                .. from item in Included(document, "Compile")
                   from file in item.Split(';')
                   select Path.GetFullPath(file, Path.GetDirectoryName(path) ?? Repository.Root),
            ],
        };
    }

    private static IEnumerable<string> Included(XDocument document, string item) =>
        document.Descendants(item).Select(element => element.Attribute("Include")?.Value ?? "");
}
