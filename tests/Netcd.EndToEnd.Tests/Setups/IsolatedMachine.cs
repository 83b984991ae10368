using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Setups;

/// <summary>
/// An isolated machine with its own addresses, host names and files, created by <c>own-machine.sh</c> for one command. netcd is at
/// <c>/shared/netcd</c> there. Needs root.
/// </summary>
internal sealed class IsolatedMachine : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public IsolatedMachine() => Directory.CreateDirectory(PathOf(""));

    /// <summary>Copies a file into the machine's root directory.</summary>
    public void Copy(string file) => File.Copy(file, PathOf(Path.GetFileName(file)));

    /// <summary>Writes a file into the machine's root directory.</summary>
    public Task WriteAsync(string name, string text) => File.WriteAllTextAsync(PathOf(name), text);

    /// <summary>Runs a test script on the machine to completion.</summary>
    /// <param name="script">The script's path, relative to the test directory.</param>
    /// <param name="arguments">The script's arguments.</param>
    public Task<ChildProcess.ExitResult> RunAsync(string script, params string[] arguments)
    {
        Copy(ScriptPath(script));
        return ChildProcess.RunAsync(
            Installed.Find("unshare"),
            [
                "--mount", "--net", "--pid", "--fork", "--kill-child", "sh", ScriptPath("Setups/own-machine.sh"), _directory.Path,
                Path.GetDirectoryName(TestServers.Netcd.Path)!, "bash", $"/{Path.GetFileName(script)}", .. arguments,
            ],
            new Dictionary<string, string>());
    }

    public void Dispose() => _directory.Dispose();

    /// <summary>Returns the full path of a test script.</summary>
    public static string ScriptPath(string script) => Path.Combine(AppContext.BaseDirectory, script);

    private string PathOf(string name) => Path.Combine(_directory.Path, "files", name);
}
