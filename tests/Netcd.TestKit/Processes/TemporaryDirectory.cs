namespace Netcd.TestKit.Processes;

/// <summary>A new empty directory that is deleted with its content on dispose.</summary>
public sealed class TemporaryDirectory : IDisposable
{
    public TemporaryDirectory() => Path = Directory.CreateTempSubdirectory("netcd-test-").FullName;

    public string Path { get; }

    /// <summary>Returns the path of an entry in this directory, without creating it.</summary>
    public string Child(string name) => System.IO.Path.Combine(Path, name);

    public void Dispose()
    {
        if (Directory.Exists(Path))
        {
            CrashLog.CheckFolder(Path); // After a crash, the files stay for its analysis.
            Directory.Delete(Path, recursive: true);
        }
    }
}
