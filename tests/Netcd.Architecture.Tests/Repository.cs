namespace Netcd.Architecture.Tests;

/// <summary>Locates the files of this repository by searching upward from the test assembly.</summary>
internal static class Repository
{
    public static string Root { get; } = FindRoot();

    public static IReadOnlyList<Project> Projects { get; } =
    [
        .. new[] { "src", "tests", "bench" }
            .Select(folder => Path.Combine(Root, folder))
            .Where(Directory.Exists)
            .SelectMany(folder => Directory.GetFiles(folder, "*.csproj", SearchOption.AllDirectories))
            .Where(path => !IsBuildOutput(path))
            .Select(Project.Read)
            .OrderBy(project => project.Name, StringComparer.Ordinal),
    ];

    /// <summary>The files that several projects compile, because the client packages reference no other assembly of netcd.</summary>
    public static string SharedSource { get; } = Path.Combine(Root, "src", "internal", "SharedSource");

    /// <summary>Returns whether a path is inside a build output folder.</summary>
    public static bool IsBuildOutput(string path) =>
        Path.GetRelativePath(Root, path).Split('/', '\\').Any(part => part is "bin" or "obj" or "artifacts");

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "netcd.slnx")))
        {
            folder = folder.Parent;
        }

        return folder?.FullName ?? throw new DirectoryNotFoundException("No netcd.slnx above the tests.");
    }
}
