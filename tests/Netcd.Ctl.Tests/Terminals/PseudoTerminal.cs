using System.Diagnostics;
using System.Text;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Terminals;

/// <summary>Runs a shell command in a pseudo-terminal that a test can type into. Uses <c>script</c> from util-linux.</summary>
internal sealed class PseudoTerminal : IDisposable
{
    private readonly Process _script;
    private readonly StringBuilder _screen = new();
    private readonly Task _reading;

    /// <param name="command">The command, in which <c>netcdctl</c> is the program under test.</param>
    /// <param name="environment">Variables to add to those of the test host.</param>
    public PseudoTerminal(string command, params (string Name, string Value)[] environment)
    {
        var start = new ProcessStartInfo(
            Installed.Find("script"), ["-qec", command.Replace("netcdctl", NetcdctlProcess.Program, StringComparison.Ordinal), "/dev/null"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
            StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
        };
        start.Environment["TERM"] = "xterm";
        // Another shell may stay between script and the command, and exit with its own code on Ctrl-C.
        start.Environment["SHELL"] = Installed.Find("bash");
        start.Environment.Remove("NO_COLOR");
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        _script = Process.Start(start)!;
        _reading = ReadAsync();
    }

    /// <summary>The raw terminal output so far.</summary>
    public string Screen
    {
        get
        {
            lock (_screen)
            {
                return _screen.ToString();
            }
        }
    }

    /// <summary>Runs a command to completion without input.</summary>
    public static async Task<(int ExitCode, string Screen)> RunAsync(string command, params (string Name, string Value)[] environment)
    {
        using var terminal = new PseudoTerminal(command, environment);
        return (await terminal.WaitForExitAsync(), terminal.Screen);
    }

    public Task WaitForTextAsync(string text) => Poll.UntilAsync(
        $"the screen shows {text}",
        () => Task.FromResult(Screen.Contains(text, StringComparison.Ordinal) ? text : null),
        explain: () => Screen);

    public async Task TypeAsync(string keys)
    {
        await _script.StandardInput.WriteAsync(keys);
        await _script.StandardInput.FlushAsync();
    }

    /// <summary>Waits for the command to exit and returns its exit code.</summary>
    public async Task<int> WaitForExitAsync()
    {
        await _reading.WaitAsync(2 * Poll.Deadline);
        await _script.WaitForExitAsync();
        return _script.ExitCode;
    }

    public void Dispose()
    {
        if (!_script.HasExited)
        {
            _script.Kill(entireProcessTree: true);
        }

        _script.Dispose();
    }

    private async Task ReadAsync()
    {
        var buffer = new char[1024];
        while (await _script.StandardOutput.ReadAsync(buffer) is > 0 and var length)
        {
            lock (_screen)
            {
                _screen.Append(buffer, 0, length);
            }
        }
    }
}
