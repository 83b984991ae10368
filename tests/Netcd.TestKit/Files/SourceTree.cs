namespace Netcd.TestKit.Files;

/// <summary>Locates the repository files that tests compare with or regenerate.</summary>
public static class SourceTree
{
    public static string Root { get; } = FindRoot();

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "netcd.slnx")))
        {
            folder = folder.Parent ?? throw new DirectoryNotFoundException("No netcd.slnx above the tests.");
        }

        return folder.FullName;
    }
}
