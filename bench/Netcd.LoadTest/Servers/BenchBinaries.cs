using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Netcd.LoadTest.Servers;

/// <summary>Provides the executables: a production build of netcd from this repository, and Debian's etcd.</summary>
internal static class BenchBinaries
{
    private const string InstalledEtcd = "/usr/bin/etcd";

    /// <summary>Publishes netcd with Native AOT and returns the path of the executable.</summary>
    public static string PublishNetcd()
    {
        var root = RepositoryRoot();
        var output = Path.Combine(root, "artifacts", "load-test", "netcd");
        Run("dotnet", "publish", Path.Combine(root, "src", "Netcd"), "--configuration", "Release", "--runtime",
            RuntimeInformation.RuntimeIdentifier, "--output", output, "--verbosity", "quiet");
        return Path.Combine(output, "netcd");
    }

    /// <summary>Installs Debian's etcd if it is missing, and returns its path.</summary>
    public static string InstallEtcd()
    {
        if (!File.Exists(InstalledEtcd))
        {
            Run(Path.Combine(RepositoryRoot(), "eng", "install-test-tools.sh"));
        }

        return InstalledEtcd;
    }

    /// <summary>Unpacks Debian's etcd 3.5 if it is missing, and returns its path.</summary>
    public static string InstallEtcd35()
    {
        Run(Path.Combine(RepositoryRoot(), "eng", "etcd35.sh"));
        return Path.Combine(RepositoryRoot(), "artifacts", "etcd-3.5", "etcd");
    }

    /// <summary>Returns whether a program's help text lists a flag.</summary>
    /// <param name="command">The program and its first arguments, in shell syntax.</param>
    /// <param name="flag">The flag, including its dashes.</param>
    public static bool SupportsFlag(string command, string flag) =>
        Run("/bin/sh", "-c", $"{command} --help 2>&1").Contains(flag, StringComparison.Ordinal);

    /// <summary>Runs a program that must succeed, and returns its output.</summary>
    public static string Run(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true };
        using var process = Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start.");
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} failed:\n{output}");
        }

        return output;
    }

    private static string RepositoryRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "netcd.slnx")))
        {
            folder = folder.Parent;
        }

        return folder?.FullName ?? throw new DirectoryNotFoundException("No netcd.slnx above this program.");
    }
}
