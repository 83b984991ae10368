namespace Netcd.TestKit.Processes;

/// <summary>Finds the programs that tests run besides the SDK's.</summary>
public static class Installed
{
    /// <summary>What every Linux has, and so a unit test may use.</summary>
    private static readonly string[] Basic = ["bash", "cp", "mkfifo", "setpriv"];

    /// <summary>Looks at <c>NETCD_TOOL_NAME</c>, then in Debian's folders, whose versions the tests expect, and then in PATH.</summary>
    /// <exception cref="FileNotFoundException">The program is not installed.</exception>
    public static string Find(string name)
    {
        if (!Basic.Contains(name))
        {
            ThrowIfOnlySdk(name);
        }

        var variable = $"NETCD_TOOL_{name.ToUpperInvariant().Replace('-', '_')}";
        string[] folders = ["/usr/bin", "/usr/sbin", .. Environment.GetEnvironmentVariable("PATH")?.Split(Path.PathSeparator) ?? []];
        return Environment.GetEnvironmentVariable(variable) is { Length: > 0 } given
            ? Path.GetFullPath(given)
            : folders.Select(folder => Path.Combine(folder, name)).FirstOrDefault(File.Exists)
                ?? throw new FileNotFoundException($"{name} is not installed: run eng/install-test-tools.sh, or set {variable}.", name);
    }

    /// <summary>Makes a test that lacks its trait fail in the unit tier, also on a machine that has the program.</summary>
    public static void ThrowIfOnlySdk(string name)
    {
        if (Environment.GetEnvironmentVariable("NETCD_ONLY_SDK") == "1")
        {
            throw new InvalidOperationException($"A unit test runs {name}. Mark it with [Trait(\"Tier\", \"Integration\")].");
        }
    }
}
