namespace Netcd.TestKit.Processes;

/// <summary>Fails a test in which the runtime has ended a program. A test that kills and restarts members would not notice.</summary>
internal static class CrashLog
{
    private const string Mark = "Process terminated";

    /// <exception cref="IOException">The log shows such an end. The message has the rest of it, with the stack.</exception>
    public static void Check(string name, string log)
    {
        var start = log.IndexOf(Mark, StringComparison.Ordinal);
        if (start >= 0)
        {
            throw new IOException($"{name} has crashed:\n{log[start..]}");
        }
    }

    /// <summary>Checks the logs that a script has left in a folder.</summary>
    public static void CheckFolder(string path)
    {
        // A pipe or a link to a device has no end.
        var logs = new DirectoryInfo(path).EnumerateFiles("*.log").Where(static file => file is { Length: > 0, LinkTarget: null });
        foreach (var file in logs)
        {
            Check(file.FullName, File.ReadAllText(file.FullName));
        }
    }
}
